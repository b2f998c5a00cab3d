// Package lifecycle says what the lifecycle rules of a bucket want of its objects: what is due to go, and when.
//
// It is pure. It reads the configuration as S3 has it, holds it to the rules of AWS, and judges one version, delete
// marker or open upload at a time by a clock that the caller brings. It lists nothing and deletes nothing.
//
//	PutBucketLifecycleConfiguration ─ Configuration.Check ─▶ the bucket's properties, under Property
//	                                                               │ Parse
//	a run over the bucket ─ each version ─▶ Configuration.Judge ◀──┤
//	                      ─ each upload ──▶ Configuration.Aborts ◀─┤
//	GET, HEAD, PUT ─ x-amz-expiration ────▶ Configuration.Expires ◀┘
//
// A day of a rule ends at midnight UTC: what was written on Monday at noon under a rule of one day is due on
// Wednesday as it begins. Where several rules apply, the earliest date counts.
package lifecycle
