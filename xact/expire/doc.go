// Package expire has the jobs that apply lifecycle rules, and free what undo no longer keeps.
package expire
