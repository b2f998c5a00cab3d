// Package jobsim runs jobs with their runners in one goroutine, under faults, and holds them to their rules.
//
// What runs is the production code that decides: xact.Scheduler, xact.Guard, the register of the control state.
// What is simulated is what they decide about: nodes that do jobs, fall, hang and awake; primaries that are lost; messages under
// way; work that takes time. Package controlsim does the same for the agreement below.
//
//	register ──(late)──► node: its guard, its tasks ──► messages ──► the owner of an item: does its guard let it?
//	    ▲                           │ beats
//	    └──── Scheduler.Next ◄──────┘            what each owner has done ──► the rules
//
// Every choice comes from the seed: the same options give the same run, line by line. docs/internals/jobs.md says what the rules are, and
// how to give faults of one's own.
package jobsim
