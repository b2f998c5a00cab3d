// Package systemd tells systemd when a service has started, and gives the lines of its log their priority in the journal.
// sd_notify(3), sd-daemon(3) and systemd.exec(5) describe the protocols. Under any other parent, it does nothing.
package systemd
