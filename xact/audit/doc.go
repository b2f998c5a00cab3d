// Package audit is the job that reads and verifies every record on every target, and repairs nothing.
//
// A target stores the result of each disk as soon as it has it. A later run skips those disks, and Results returns them
// for as long as the job is in the job table.
package audit
