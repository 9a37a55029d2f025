- name: Install, configure or upgrade the members
  hosts: lockstep
  become: true
  # One at a time; a member that does not come back stops the rest.
  serial: 1
  any_errors_fatal: true
  roles: [lockstep]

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
