#!/bin/bash
pcs cluster setup web n1 n2 n3 --start --enable
pcs stonith create f1 fence_ipmilan pcmk_host_list=n1
pcs stonith create f2 fence_ipmilan pcmk_host_list=n2
pcs stonith create f3 fence_ipmilan pcmk_host_list=n2
pcs resource create fs ocf:heartbeat:Filesystem device=/dev/sdb1 directory=/var/lib/mysql fstype=xfs
pcs resource create db ocf:heartbeat:mysql datadir=/var/lib/mysql
pcs constraint colocation add db with fs INFINITY
