# Each host has lockstep_id, and lockstep_address, at which members and clients reach it.

# On the controller: the package, and the folder of make-certificates.sh with secrets.env in it.
lockstep_package: "{{ query('fileglob', (role_path | realpath) + '/../../../../build/packages/lockstep-node_*.deb') | last | default('') }}"
lockstep_secrets: "{{ inventory_dir }}/tls"
# Further keys of lockstepd.json, such as { raft: { profile: wan } }.
lockstep_settings: {}
# What the cluster runs: store, and any of calendar, election, messages and files. The same on every host.
lockstep_services: [store]
# The networks from which clients may connect, such as [10.0.0.0/24]. With null, the role sets up no firewall.
lockstep_clients: null
