// Package machine is the one value from which a node gets its disks, network, clocks and load.
//
// Package node supplies the real machine, and internal/testing/simulated one in memory. internal/tidy refuses direct
// access to files, sockets and the boot clock in every package that node imports.
//
// Timers and time.Now are not part of the value, because testing/synctest replaces them. A date that decides about data
// comes from internal/cluster/clustertime, which reads Machine.Wall.
package machine
