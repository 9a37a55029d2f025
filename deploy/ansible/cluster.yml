- name: Install, configure or upgrade the members
  hosts: lockstep
  become: true
  # One at a time; a member that does not come back stops the rest.
  serial: 1
  any_errors_fatal: true
  roles: [lockstep]

- name: Give the members the public keys that were collected after their turn
  hosts: lockstep
  become: true
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Run the role again
      ansible.builtin.include_role: { name: lockstep }
      when: >-
        groups.lockstep | map('extract', hostvars) | map(attribute='lockstep_own_key', default={})
        | select('changed') | list | length > 0
    - name: Refuse to end without all keys
      ansible.builtin.assert:
        that: not lockstep_missing_keys | default([])
        fail_msg: "The election lacks {{ lockstep_missing_keys | default([]) | join(', ') }}; run the playbook on all hosts, without --limit."
        quiet: true

- name: Found the cluster, where --tags found says so
  hosts: lockstep[0]
  become: true
  tags: [never, found]
  tasks:
    - name: Say bootstrap
      ansible.builtin.shell: >-
        set -a; . /etc/lockstep/secrets.env; LOCKSTEP_TOKEN=$LOCKSTEP_AUTH_FIRST_TOKEN
        lockstepctl --authority /etc/lockstep/tls/authority.pem --servers {{ lockstep_address | quote }}:7000 bootstrap
      changed_when: true
