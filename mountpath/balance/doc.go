// Package balance chooses the slots that leave a target's fullest disks, and where they go. It counts slots, not bytes.
// It is pure: package mountpath gathers the facts and stores the result as pins.
//
// Each copy count in use is balanced in turn, the lowest first, so the disks are even for any mix of buckets. For a
// count, every filesystem has a quota, which is its part of the most even assignment, and a somewhat higher limit. Only
// one that is above its limit gives up slots, down to its quota. So a small change of the map or the disks moves nothing.
package balance
