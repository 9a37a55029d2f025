- name: Refuse services that cannot work
  ansible.builtin.assert:
    that: lockstep_refusals | length == 0
    fail_msg: "lockstep_services and lockstep_settings cannot work: {{ lockstep_refusals | join('. ') }}."
    quiet: true
  vars:
    lockstep_refusals: "{{ lockstep_services | lockstep_refusals(lockstep_settings, groups.lockstep | length) }}"

- name: Refuse services that differ between the hosts
  ansible.builtin.assert:
    that: (hostvars[item].lockstep_services | default(lockstep_unlisted) | sort) == (lockstep_services | sort)
    fail_msg: "{{ item }} has other lockstep_services than {{ inventory_hostname }}; set one list for the whole group."
    quiet: true
  loop: "{{ groups.lockstep }}"
  vars:
    # hostvars has the inventory's variables, but neither the play's nor the role's defaults.
    lockstep_unlisted: "{{ ['store'] if 'lockstep_services' in hostvars[inventory_hostname] else lockstep_services }}"

- name: Refuse to start without a package
  ansible.builtin.assert:
    that: lockstep_package | length > 0
    fail_msg: No package was found; run ./lockstep package in the checkout, or set lockstep_package to the file.
    quiet: true

- name: See whether the member serves
  ansible.builtin.uri: { url: "http://127.0.0.1:7200/readyz?verbose", use_proxy: false, status_code: [200, 503, -1], return_content: true }
  register: lockstep_before

# Sharding cannot be undone, so the operator has to ask for it.
- name: Refuse the calendar in a cluster that is not sharded
  when: "'calendar' in lockstep_services and lockstep_before.status == 200"
  block:
    - name: Ask the member
      ansible.builtin.shell: >-
        set -a; . /etc/lockstep/secrets.env;
        lockstepctl --json --authority /etc/lockstep/tls/authority.pem --servers {{ lockstep_address | quote }}:7000 members
      register: lockstep_members
      changed_when: false
      check_mode: false
    - name: See whether the cluster is sharded
      ansible.builtin.assert:
        that: (lockstep_members.stdout | from_json).sharded | default(false)
        fail_msg: >-
          The calendar needs a sharded cluster, and this one is not; run lockstepctl shard 4, which cannot be undone,
          and then the playbook again.
        quiet: true
