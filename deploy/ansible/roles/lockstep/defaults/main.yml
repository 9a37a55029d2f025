# Each host has lockstep_id, and lockstep_address, at which members and clients reach it.

# On the controller: the package, and the folder of make-certificates.sh with secrets.env in it.
lockstep_package: "{{ query('fileglob', (role_path | realpath) + '/../../../../build/packages/lockstep-node_*.deb') | last }}"
lockstep_secrets: "{{ inventory_dir }}/tls"
# Further keys of lockstepd.json, such as { raft: { profile: wan } }.
lockstep_settings: {}
