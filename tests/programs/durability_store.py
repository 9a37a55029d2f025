"""durability_store.py NAME [fixed]: a key-value server. Each class keeps the data in its own way, with one bug."""
import _socket
import mmap
import os
import sys

FIXED = sys.argv[2:] == ["fixed"]
FAR = 4 << 20  # beyond the largest unit of the page cache


def sync_folder():
    folder = os.open(".", os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)


def durable_file(name, size=0, flags=0):
    file = os.open(name, os.O_RDWR | os.O_CREAT | flags, 0o644)
    if os.fstat(file).st_size < size:
        os.ftruncate(file, size)
    os.fsync(file)
    sync_folder()
    return file


def encode(data):
    return b"".join(b"%s=%s\n" % pair for pair in data.items()).ljust(512, b"\0")


def decode(text):
    return dict(line.split(b"=", 1) for line in text.replace(b"\0", b"").split(b"\n")[:-1] if b"=" in line)


class MsyncRange:
    """Syncs the page of the header, but not that of the data."""
    def load(self):
        self.map = mmap.mmap(durable_file("db", FAR + 4096), 0)
        return decode(self.map[FAR:])

    def save(self, data):
        self.map[FAR:FAR + 512] = encode(data)
        self.map[0] = (self.map[0] + 1) % 256
        self.map.flush(0, FAR + 4096 if FIXED else 4096)


class ReadOnlyMapping:
    """Calls msync() on a mapping of a read-only descriptor, which Linux ignores."""
    def load(self):
        import ctypes
        self.file, libc = durable_file("db", 512), ctypes.CDLL(None)
        libc.mmap.restype = ctypes.c_void_p
        mapped = self.file if FIXED else os.open("db", os.O_RDONLY)
        address = libc.mmap(None, 512, mmap.PROT_READ, mmap.MAP_SHARED, mapped, 0)
        self.sync = lambda: libc.msync(ctypes.c_void_p(address), 512, 4)  # MS_SYNC
        return decode(os.read(self.file, 512))

    def save(self, data):
        os.pwrite(self.file, encode(data), 0)
        self.sync()


class GuardedMapping:
    """Makes its mapping writable only during a write, and does not sync it."""
    def load(self):
        import ctypes
        self.file, self.ctypes, self.libc = durable_file("db", 512), ctypes, ctypes.CDLL(None)
        self.libc.mmap.restype = ctypes.c_void_p
        self.address = ctypes.c_void_p(self.libc.mmap(None, 512, mmap.PROT_READ, mmap.MAP_SHARED, self.file, 0))
        return decode(os.read(self.file, 512))

    def save(self, data):
        self.libc.mprotect(self.address, 512, mmap.PROT_READ | mmap.PROT_WRITE)
        self.ctypes.memmove(self.address, encode(data), 512)
        self.libc.mprotect(self.address, 512, mmap.PROT_READ)
        if FIXED:
            self.libc.msync(self.address, 512, 4)  # MS_SYNC


class OtherFileSystem(ReadOnlyMapping):
    """Calls syncfs() on a file system that does not have its file."""
    def load(self):
        import ctypes
        self.file = durable_file("db", 512)
        self.sync = lambda: ctypes.CDLL(None).syncfs(os.open("." if FIXED else "/dev/shm", os.O_RDONLY))
        return decode(os.read(self.file, 512))


class DsyncHeader:
    """Writes the header with O_DSYNC, but the data through an ordinary descriptor."""
    def load(self):
        self.file = durable_file("db", FAR + 4096)
        self.header = os.open("db", os.O_WRONLY | os.O_DSYNC)
        return decode(os.pread(self.file, 512, FAR))

    def save(self, data):
        os.pwrite(self.file, encode(data), FAR)
        if FIXED:
            os.fdatasync(self.file)
        os.pwrite(self.header, b"%8d" % len(data), 0)


class RenameThenFdatasync:
    """Does not sync the folder after a rename. It then overwrites and syncs another file."""
    def load(self):
        self.count = durable_file("count")
        os.pwrite(self.count, b"%8d" % 0, 0)
        os.fsync(self.count)
        return decode(os.read(durable_file("db"), 512))

    def save(self, data):
        with open("db.new", "wb", buffering=0) as file:
            file.write(encode(data))
            os.fsync(file.fileno())
        os.rename("db.new", "db")
        if FIXED:
            sync_folder()
        os.pwrite(self.count, b"%8d" % len(data), 0)
        os.fdatasync(self.count)


class RetriedSync:
    """Repeats a failed sync without writing the data again."""
    def load(self):
        self.file = durable_file("db", 512)
        return decode(os.read(self.file, 512))

    def save(self, data):
        os.pwrite(self.file, encode(data), 0)
        try:
            os.fsync(self.file)
        except OSError:
            if FIXED:
                os.pwrite(self.file, encode(data), 0)
            os.fsync(self.file)


class RewriteInPlace:
    """Empties its file before it writes the new content. A kill between the two calls loses all keys."""
    def load(self):
        return decode(os.read(durable_file("db"), 512))

    def save(self, data):
        with open("db.new" if FIXED else "db", "wb", buffering=0) as file:
            file.write(encode(data))
            os.fsync(file.fileno())
        if FIXED:
            os.rename("db.new", "db")
            sync_folder()


class ShortWrite:
    """Ignores the count that write() returns. A disk that fills takes only a part of a record."""
    def load(self):
        self.file = durable_file("db", flags=os.O_APPEND)
        text = os.read(self.file, 1 << 30)
        self.end = len(text) // 6000 * 6000
        os.ftruncate(self.file, self.end)
        return decode(text[:self.end][-512:])

    def save(self, data):
        if os.write(self.file, encode(data).rjust(6000, b"\0")) < 6000 and FIXED:
            os.ftruncate(self.file, self.end)
            raise OSError("short write")
        self.end += 6000
        os.fsync(self.file)


class CompactsAtStart(RewriteInPlace):
    """Saves safely, but rewrites its file in place at each start. Only a fault during a recovery shows that."""
    def load(self):
        data = super().load()
        super().save(data)
        return data

    def save(self, data):
        file = os.open("db", os.O_WRONLY)
        os.write(file, encode(data))
        os.fsync(file)
        os.close(file)


def answer(store, data, client):
    method, path, _ = os.read(client, 4096).split(b" ", 2)
    key, _, value = path.partition(b"?")
    if method == b"PUT":
        store.save(data | {key: value})
        data[key] = value
    body = data.get(key, b"")
    os.write(client, b"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))


def serve(store):
    data = store.load()
    listener = _socket.socket()
    listener.bind(("", 8000))
    listener.listen()
    while True:
        client = listener._accept()[0]
        try:
            answer(store, data, client)
        except (OSError, ValueError) as error:
            print(error, flush=True)
        os.close(client)


serve(globals()[sys.argv[1]]())
