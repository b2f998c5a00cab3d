package precopy

// outrunVolumes is by how many volumes writers may outrun a walk before it ends.
const outrunVolumes = 16

// chase ends a walk that would follow the writers of its disk forever. It first lets it pass the volumes that were there
// at its start, because what a walk leaves costs a seek for each record.
type chase struct {
	entered     int
	firstAhead  int
	fewestAhead int
}

// outrun is called when the walk enters a volume, with those that are not finished.
func (c *chase) outrun(ahead int) bool {
	if c.entered == 0 {
		c.firstAhead = ahead
		c.fewestAhead = ahead
	}
	c.entered++
	c.fewestAhead = min(c.fewestAhead, ahead)
	return c.entered > c.firstAhead && ahead > c.fewestAhead+outrunVolumes
}
