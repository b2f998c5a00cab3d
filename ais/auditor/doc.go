// Package auditor conducts an audit of the cluster: it asks every target what it holds, has package audit judge the
// answers, and compares the replicas that seem to differ.
//
// A deep audit first runs the audit job and waits for it. All goroutines end with the call that started them.
package auditor
