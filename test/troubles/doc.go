// Package troubles checks what the status says in each kind of trouble, and that its advice ends the trouble.
//
// Real nodes run in this process, on the disks and the network of package simulated, but by the real clock. The ais
// command reaches them through a port on loopback.
package troubles
