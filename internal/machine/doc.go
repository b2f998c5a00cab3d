// Package machine is the one value from which a node gets its disks, network, clocks and load.
//
// Package node supplies the real machine, and test/simulated one in memory. test/tidy refuses direct
// access to files, sockets and the boot clock in every package that node imports.
//
// Timers and time.Now are not part of the value, because testing/synctest replaces them. A date that decides about data
// comes from cmap/clustertime, which reads Machine.Wall.
package machine
