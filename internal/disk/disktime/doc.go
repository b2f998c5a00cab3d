// Package disktime shares the time of one disk between clients, repair and upkeep.
//
// Every read, write and sync passes the disk's Scheduler. Each moment is charged to the oldest operation in progress,
// because that is the one that a disk serves; a client's operation that was overtaken comes last. An operation waits while
// its account has had more than its share and another account wants the disk, or while a more urgent repair does.
// Clients' reads also wait for a place in the disk's queue, which is shorter during a repair. So a single user gets all of
// the time, and nothing depends on the kind of device.
//
// Waiting operations start in order of arrival. An operation that hangs is charged for the hang, so it holds up no other
// account. If a line has stood still for a second, all of it starts. The package has one timer, and no goroutine.
package disktime
