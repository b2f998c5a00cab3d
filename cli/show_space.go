package cli

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	api "github.com/ais/ais/api/client"
)

func newShowSpace(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:   "space",
		Short: "Show what is stored, what it takes, and how much more fits under each policy",
		Long: `Show what is stored, what it takes on the disks, and how much more fits. The room is an estimate for objects
of mixed sizes. It counts on the space that erasure coding and vacuum will free, and on the files that are kept
for a backup. It is unknown while a target does not answer. --no-headers prints only the policies.

Policies (the default, those in use, and others that suit the cluster):
  STORED AS            the copies or the code that the policy gives on this cluster
  ZONES, NODES, DISKS  failures that it survives here
  ROOM                 size of the further objects that fit with this policy
  IF ALL HAD IT        the room if every bucket were changed to this policy
  LIMITED BY           the node or disk that is full while others still have room

Buckets:
  STORED  size of all versions and open uploads, without those that are only in an archive
  TAKES   disk space with redundancy and compression, calculated for objects that no longer wait for coding`,
		Args: cobra.NoArgs,
		RunE: g.connected(func(c *cobra.Command, _ []string, r *remote) error {
			space, err := r.Space(c.Context())
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, space)
			}
			r.learnHosts(c.Context())
			return printSpace(s, g, space)
		}),
	}
}

func printSpace(s Surroundings, g *globals, space *api.Space) error {
	policies := policyRoomTable(g, space.Policies)
	if g.noHeaders {
		return policies.print(s.Stdout, false) // scripts read one table
	}
	printRoom(s, g, space)
	if space.Room != nil {
		printLabelled(s.Stdout, "waiting", fmt.Sprintf("%s for erasure coding, %s for vacuum, %s for a backup that may be running",
			g.units.size(space.CodingBytes), g.units.size(space.VacuumBytes), g.units.size(space.BackupBytes)))
	}
	buckets := table{headers: []string{"BUCKET", "POLICY", "STORED", "TAKES"}}
	for _, b := range space.Buckets {
		buckets.add(b.Bucket, b.Policy, g.units.size(b.StoredBytes), sizeOrUnknown(g, b.UsedBytes))
	}
	for _, t := range []table{policies, buckets} {
		if len(t.rows) == 0 {
			continue
		}
		notice(s.Stdout, "")
		if err := t.print(s.Stdout, true); err != nil {
			return err
		}
	}
	return nil
}

func policyRoomTable(g *globals, rooms []api.Room) table {
	t := table{headers: []string{"POLICY", "STORED AS", "NODES", "DISKS", "ROOM", "IF ALL HAD IT", "LIMITED BY"}}
	for _, r := range rooms {
		limit := "-"
		if r.Limit != nil {
			limit = describeLimit(g, r.Limit)
		}
		row := []string{r.Policy, r.StoredAs, strconv.Itoa(r.Nodes), strconv.Itoa(r.Disks), g.units.size(r.Bytes), sizeOrUnknown(g, r.ConvertedBytes), limit}
		if r.Zones != nil {
			row = slices.Insert(row, 2, strconv.Itoa(*r.Zones))
		}
		t.add(row...)
	}
	if len(rooms) > 0 && rooms[0].Zones != nil {
		t.headers = slices.Insert(t.headers, 2, "ZONES")
	}
	return t
}

// printRoom prints what is stored, and how much more fits under the default policy.
func printRoom(s Surroundings, g *globals, space *api.Space) {
	r := space.Room
	if r == nil {
		printLabelled(s.Stdout, "stored", sizeOrUnknown(g, space.StoredBytes))
		text := "unknown"
		if len(space.Silent) > 0 {
			text += " until these targets report their disks: " + strings.Join(space.Silent, ", ")
		}
		printLabelled(s.Stdout, "room", g.hosts.annotate(text))
		return
	}
	printLabelled(s.Stdout, "stored", sizeOrUnknown(g, space.StoredBytes)+", which takes "+g.units.size(space.UsedBytes)+" on the disks")
	text := g.units.size(r.Bytes) + " more with the default policy, " + r.Policy
	if r.StoredAs != r.Policy {
		text += " (here " + r.StoredAs + ")"
	}
	if r.Limit != nil {
		text += fmt.Sprintf("; %s fills first, and leaves %s of the other disks unused", describeLimit(g, r.Limit), g.units.size(r.Limit.UnusedBytes))
	}
	printLabelled(s.Stdout, "room", text)
}

func describeLimit(g *globals, l *api.RoomLimit) string {
	node := "node " + g.hosts.annotate(l.Node)
	if l.Mountpath == "" {
		return node
	}
	return printable(l.Mountpath) + " of " + node
}

func sizeOrUnknown(g *globals, bytes *int64) string {
	if bytes == nil {
		return "unknown"
	}
	return g.units.size(*bytes)
}

// printRoomChange says on standard error what a command does to the room.
func (g *globals) printRoomChange(c api.RoomChange) {
	notice(g.warnings, "%s", describeRoomChange(g, c))
}

func describeRoomChange(g *globals, c api.RoomChange) string {
	return fmt.Sprintf("room: %s as %s before, %s as %s after", g.units.size(c.BeforeBytes), c.BeforeAs, g.units.size(c.AfterBytes), c.AfterAs)
}
