# Three members on one machine, for that machine alone; README.md has the steps.
x-member: &member
  image: localhost/lockstep-node:latest
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges"]

x-cluster: &cluster
  LOCKSTEP_MEMBERS: 1=n1:7100/n1:7000,2=n2:7100/n2:7000,3=n3:7100/n3:7000
  LOCKSTEP_ADVERTISE: 1=http://127.0.0.1:7001,2=http://127.0.0.1:7002,3=http://127.0.0.1:7003
  # Plain HTTP without a login: the ports are published to the loopback address only.
  LOCKSTEP_INSECURE: "true"
  LOCKSTEP_ADMIN_TOKEN: ${LOCKSTEP_ADMIN_TOKEN:?choose a secret, and write it into the file .env}

services:
  n1:
    <<: *member
    environment: { <<: *cluster, LOCKSTEP_ID: "1" }
    ports: ["127.0.0.1:7001:7000"]
    volumes: ["data-1:/var/lib/lockstep"]
  n2:
    <<: *member
    environment: { <<: *cluster, LOCKSTEP_ID: "2" }
    ports: ["127.0.0.1:7002:7000"]
    volumes: ["data-2:/var/lib/lockstep"]
  n3:
    <<: *member
    environment: { <<: *cluster, LOCKSTEP_ID: "3" }
    ports: ["127.0.0.1:7003:7000"]
    volumes: ["data-3:/var/lib/lockstep"]

volumes:
  data-1:
  data-2:
  data-3:
