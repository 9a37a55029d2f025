"""LOCKSTEP_SERVERS=127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003 python3 example.py"""

from lockstep_client import Client, Do, If

with Client() as client:
    stock = client.put("shop/stock", "10")
    with client.watch(prefix="shop/", after=stock.etag) as watch:
        client.append("shop/orders", "tea;")  # once, even if the leader dies meanwhile
        sale = client.transaction([If.etag("shop/stock", stock.etag)],
                                  then=[Do.put("shop/stock", "9"), Do.put("shop/sold", "1")])
        print("sold:", sale.succeeded)
        for event in watch:
            print([(change.kind, change.key, change.value) for change in event.changes])
            if event.position == sale.position:
                break

    with client.lock("shop/report") as lock:
        report = ", ".join(f"{entry.key}={entry.text}" for entry in client.list("shop/s"))
        client.put("shop/report", report, ttl=60, fence=lock)  # refused if the lock was lost
        print(report)
