- name: See whether the member serves
  ansible.builtin.uri: { url: "http://127.0.0.1:7200/readyz", use_proxy: false, status_code: [200, 503, -1] }
  register: lockstep_before

# A member that does not serve is not waited for, because this run may be its repair.
- name: Wait until one more member may fail
  ansible.builtin.uri: { url: "http://127.0.0.1:7200/readyz?restart", use_proxy: false, return_content: true }
  register: lockstep_redundancy
  until: lockstep_redundancy.status == 200
  retries: 120
  delay: 1
  when: lockstep_before.status == 200

- name: Copy the package
  ansible.builtin.copy: { src: "{{ lockstep_package }}", dest: /var/cache/lockstep-node.deb, mode: "0644" }

# One broken source fails the update. If a dependency is then missing, the next task reports it.
- name: Update the package lists, which a new machine may lack
  ansible.builtin.apt: { update_cache: true, update_cache_retries: 1 }
  changed_when: false
  ignore_errors: true

- name: Install it, which restarts a node that runs
  ansible.builtin.apt: { deb: /var/cache/lockstep-node.deb }

- name: Copy certificates, key and secrets
  ansible.builtin.copy:
    src: "{{ lockstep_secrets }}/{{ item.to | basename }}"
    dest: "/etc/lockstep/{{ item.to }}"
    mode: "{{ item.mode }}"
    group: lockstep
  loop:
    - { to: tls/authority.pem, mode: "0644" }
    - { to: "tls/node-{{ lockstep_id }}.pem", mode: "0644" }
    - { to: "tls/node-{{ lockstep_id }}.key", mode: "0640" }
    - { to: secrets.env, mode: "0600" }
  diff: false
  register: lockstep_files

- name: Write the configuration, if the node takes it
  ansible.builtin.template:
    src: lockstepd.json.j2
    dest: /etc/lockstep/lockstepd.json
    mode: "0644"
    validate: sh -c 'set -a; . /etc/lockstep/secrets.env; lockstepd --check-config --config "$0"' %s
  register: lockstep_config

- name: Run the node with them
  ansible.builtin.systemd:
    name: lockstepd
    enabled: true
    state: "{{ 'restarted' if lockstep_files is changed or lockstep_config is changed else 'started' }}"

- name: Wait until it serves again
  ansible.builtin.uri: { url: "http://127.0.0.1:7200/readyz", use_proxy: false }
  register: lockstep_after
  until: lockstep_after.status == 200
  retries: 120
  delay: 1
  when: lockstep_before.status == 200
