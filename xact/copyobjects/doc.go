// Package copyobjects is the job that copies selected objects with the permissions of the user who asked for it.
//
// AIStore's clients start it. Unlike copy-bucket it can rename keys, and delete the copies of objects that are gone.
// The home of each new object reads it from its source, so the runner carries no payload.
package copyobjects
