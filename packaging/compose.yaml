# Three members with a password, for development on one machine. Copy this file to your project, put the password of the
# user root into a file named "password" beside it, and run `docker compose up --wait`. The members run as user 1001, who
# must be able to read that file. Other services reach them at etcd1:2379, etcd2:2379 and etcd3:2379.
x-member: &member
  image: netcd:0.9.0
  pull_policy: never
  restart: unless-stopped
  secrets: [password]
  environment:
    ETCD_ROOT_PASSWORD_FILE: /run/secrets/password
    ETCD_DATA_DIR: /var/lib/etcd/data
    ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
    ETCD_INITIAL_CLUSTER: etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380

services:
  etcd1:
    <<: *member
    command: --name etcd1 --initial-advertise-peer-urls http://etcd1:2380 --advertise-client-urls http://etcd1:2379
    volumes: ["etcd1:/var/lib/etcd"]
  etcd2:
    <<: *member
    command: --name etcd2 --initial-advertise-peer-urls http://etcd2:2380 --advertise-client-urls http://etcd2:2379
    volumes: ["etcd2:/var/lib/etcd"]
  etcd3:
    <<: *member
    command: --name etcd3 --initial-advertise-peer-urls http://etcd3:2380 --advertise-client-urls http://etcd3:2379
    volumes: ["etcd3:/var/lib/etcd"]

volumes:
  etcd1:
  etcd2:
  etcd3:

secrets:
  password:
    file: password
