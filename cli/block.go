package cli

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/userinput"
)

func newBlock(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{Use: "block", Short: "Manage block devices, which hosts reach over iSCSI", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	c.AddCommand(newBlockCreate(s, g), newBlockList(s, g), newBlockShow(s, g), newBlockResize(s, g), newBlockAccess(s, g),
		newBlockSnapshot(s, g), newBlockRollback(s, g), newBlockClone(s, g), newBlockRemove(s, g), newBlockAcceptLoss(s, g))
	return c
}

// showingDevice makes a command that prints the device which do returns.
func showingDevice(s Surroundings, g *globals, do func(*cobra.Command, *remote, []string) (*api.Device, error)) func(*cobra.Command, []string) error {
	return func(c *cobra.Command, args []string) error {
		r, err := g.connect()
		if err != nil {
			return err
		}
		d, err := do(c, r, args)
		if err != nil {
			return err
		}
		return printDevice(s, g, d)
	}
}

const chapHelp = `The CHAP secret has 12 to 255 characters. It comes from AIS_CHAP_SECRET or AIS_CHAP_SECRET_FILE, a prompt, or a line
of standard input. Neither CHAP nor the list of initiators encrypts the traffic.`

func accessFlags(c *cobra.Command, initiators *[]string, user *string) {
	c.Flags().StringSliceVar(initiators, "initiator", nil, "iSCSI `NAME` of an initiator that may log in; may be repeated")
	c.Flags().StringVar(user, "chap-user", "", "require CHAP with this user `NAME`")
}

const newDeviceHelp = `The device requires CHAP, unless you give --open. Its CHAP user is its name, and its secret is generated and shown
only once. With --chap-user you choose both.
` + chapHelp

func newDeviceFlags(c *cobra.Command, create *api.DeviceCreate) {
	accessFlags(c, &create.Initiators, &create.CHAPUser)
	c.Flags().BoolVar(&create.Open, "open", false, "require no CHAP: every host that reaches the iSCSI ports can read and write the device")
	c.MarkFlagsMutuallyExclusive("open", "chap-user")
}

func askCHAPSecret(s Surroundings, g *globals, user string) (secret string, err error) {
	const variable = "AIS_CHAP_SECRET"
	if user == "" {
		return "", nil
	}
	if secret, err = g.secretVariable(variable); err != nil {
		return "", err
	}
	err = promptFor(s, question{label: "CHAP secret", variable: variable, answer: &secret, hidden: true})
	return secret, err
}

func newBlockCreate(s Surroundings, g *globals) *cobra.Command {
	var create api.DeviceCreate
	var chunkSize int64
	c := &cobra.Command{
		Use:   "create NAME --size SIZE",
		Short: "Create a device",
		Long: `Create a device. It reads as zeros, and takes space only where it is written.

` + newDeviceHelp,
		Example:           "  ais block create vm1 --size 20GiB --initiator iqn.2026-01.com.example:host1",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: completeNothing,
		PreRunE: func(c *cobra.Command, _ []string) error {
			if !c.Flags().Changed("size") {
				return usagef("give the size of the device, for example --size 20GiB")
			}
			return nil
		},
		RunE: showingDevice(s, g, func(c *cobra.Command, r *remote, args []string) (d *api.Device, err error) {
			create.Name, create.ChunkSize = args[0], int(chunkSize)
			if create.CHAPSecret, err = askCHAPSecret(s, g, create.CHAPUser); err != nil {
				return nil, err
			}
			return r.CreateDevice(c.Context(), create)
		}),
	}
	c.Flags().Var(bytesFlag{&create.Size}, "size", "size of the device, rounded up to a multiple of 512 bytes (required)")
	c.Flags().Var(bytesFlag{&chunkSize}, "chunk-size", "unit of storage, a power of two from 4KiB to 128KiB; it cannot change later (default: 16KiB)")
	c.Flags().Lookup("size").DefValue, c.Flags().Lookup("chunk-size").DefValue = "", ""
	c.Flags().IntVar(&create.Copies, "copies", 0, "number of replicas; it cannot change later (default: as in bucket.policy)")
	newDeviceFlags(c, &create)
	return c
}

func newBlockList(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:   "ls",
		Short: "List devices",
		Args:  cobra.NoArgs,
		RunE: g.connected(func(c *cobra.Command, _ []string, r *remote) error {
			devices, err := r.Devices(c.Context())
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, devices)
			}
			t := table{headers: []string{"NAME", "SIZE", "USED", "COPIES", "SNAPSHOTS", "STATE", "OWNER"}}
			for i := range devices {
				d, used := &devices[i], "-"
				if d.Used != nil {
					used = g.units.size(*d.Used)
				}
				t.add(d.Name, g.units.size(d.Size), used, strconv.Itoa(d.Copies), strconv.Itoa(len(d.Snapshots)), d.State, cmp.Or(d.Owner, "-"))
			}
			return t.print(s.Stdout, !g.noHeaders)
		}),
	}
}

func newBlockShow(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:               "show DEVICE[@SNAPSHOT]",
		Short:             "Show a device with its URL, owner, snapshots and sessions, or one snapshot",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: completeArgs(g, completeDevice),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			name, snapshot, isSnapshot := strings.Cut(args[0], "@")
			d, err := r.Device(c.Context(), name)
			if err != nil {
				return err
			}
			if isSnapshot {
				return printSnapshot(s, g, d, snapshot)
			}
			return printDevice(s, g, d)
		}),
	}
}

func printSnapshot(s Surroundings, g *globals, d *api.Device, name string) error {
	i := slices.IndexFunc(d.Snapshots, func(one api.DeviceSnapshot) bool { return one.Name == name })
	if i < 0 {
		return ais.Errorf(ais.NotFound, "device %q has no snapshot %q", d.Name, name)
	}
	one := d.Snapshots[i]
	if g.json {
		return printJSON(s.Stdout, one)
	}
	t := table{headers: []string{"PROPERTY", "VALUE"}}
	t.add("name", d.Name+"@"+one.Name)
	t.add("created", one.Created.Local().Format(time.DateTime))
	t.add("size", g.units.size(one.Size))
	t.add("target", one.Target)
	t.add("url", cmp.Or(one.URL, "-"))
	return t.print(s.Stdout, !g.noHeaders)
}

func printDevice(s Surroundings, g *globals, d *api.Device) error {
	if g.json {
		return printJSON(s.Stdout, d)
	}
	t := table{headers: []string{"PROPERTY", "VALUE"}}
	t.add("name", d.Name)
	t.add("state", d.State)
	if d.Offline != "" {
		t.add("offline", d.Offline+"; see 'ais block accept-loss --help'")
	}
	if d.Source != "" {
		t.add("source", d.Source)
	}
	t.add("size", g.units.size(d.Size))
	if d.Used != nil {
		t.add("used", g.units.size(*d.Used))
	}
	t.add("chunk size", g.units.size(int64(d.ChunkSize)))
	t.add("copies", strconv.Itoa(d.Copies))
	t.add("owner", cmp.Or(d.Owner, "-"))
	t.add("target", d.Target)
	t.add("url", cmp.Or(d.URL, "-"))
	t.add("initiators", cmp.Or(strings.Join(d.Initiators, ", "), "any"))
	t.add("CHAP user", cmp.Or(d.CHAPUser, "-"))
	if d.CHAPSecret != "" {
		t.add("CHAP secret", d.CHAPSecret)
	}
	for _, one := range d.Snapshots {
		t.add("snapshot "+one.Name, one.Created.Local().Format(time.DateTime)+"  "+cmp.Or(one.URL, one.Target))
	}
	for _, one := range d.Sessions {
		t.add("session", one.Initiator+" from "+one.Remote+" since "+one.Since.Local().Format(time.DateTime))
	}
	return t.print(s.Stdout, !g.noHeaders)
}

func newBlockResize(s Surroundings, g *globals) *cobra.Command {
	var text string
	var size int64
	var adds bool
	c := &cobra.Command{
		Use:               "resize NAME {SIZE | --size SIZE}",
		Short:             "Grow a device, also while it is in use",
		Example:           "  ais block resize vm1 40GiB\n  ais block resize vm1 +20GiB",
		Args:              cobra.RangeArgs(1, 2),
		ValidArgsFunction: completeArgs(g, completeDevice),
		PreRunE: func(c *cobra.Command, args []string) (err error) {
			if c.Flags().Changed("size") == (len(args) == 2) {
				return usagef("give the new size once, for example: ais block resize %s 40GiB", args[0])
			}
			if len(args) == 2 {
				text = args[1]
			}
			text, adds = strings.CutPrefix(strings.TrimSpace(text), "+")
			if size, err = userinput.Size(text); err != nil {
				return usageError{err}
			}
			return nil
		},
		RunE: showingDevice(s, g, func(c *cobra.Command, r *remote, args []string) (*api.Device, error) {
			if !adds {
				return r.ChangeDevice(c.Context(), args[0], api.DeviceChange{Size: &size})
			}
			d, err := r.Device(c.Context(), args[0])
			if err != nil {
				return nil, err
			}
			return api.IfMatch(r.Client, d.ETag).ChangeDevice(c.Context(), args[0], api.DeviceChange{Size: new(d.Size + size)})
		}),
	}
	c.Flags().StringVar(&text, "size", "", "new `size` of the device, or with a leading + what to add")
	return c
}

func newBlockAccess(s Surroundings, g *globals) *cobra.Command {
	var initiators []string
	var user string
	c := &cobra.Command{
		Use:   "access NAME",
		Short: "Change who may log in to a device and its snapshots",
		Long: `Change who may log in to a device and its snapshots. Sessions that the new rules do not allow are closed.

--initiator replaces the whole list; --initiator "" allows all. --chap-user "" turns CHAP off.
` + chapHelp,
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: completeArgs(g, completeDevice),
		RunE: showingDevice(s, g, func(c *cobra.Command, r *remote, args []string) (d *api.Device, err error) {
			var change api.DeviceChange
			if c.Flags().Changed("initiator") {
				change.Initiators = new(append([]string{}, initiators...))
			}
			if c.Flags().Changed("chap-user") {
				change.CHAPUser = &user
			} else if change.Initiators == nil {
				return nil, usagef("give --initiator or --chap-user")
			}
			if change.CHAPSecret, err = askCHAPSecret(s, g, user); err != nil {
				return nil, err
			}
			return r.ChangeDevice(c.Context(), args[0], change)
		}),
	}
	accessFlags(c, &initiators, &user)
	return c
}

func newBlockSnapshot(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:   "snapshot {DEVICE@SNAPSHOT | DEVICE SNAPSHOT}",
		Short: "Take a snapshot of a device",
		Long: `Take a snapshot of a device, also while it is in use. Nothing is copied. The snapshot has what a power failure at
that moment would have left, and is a read-only iSCSI target of its own.`,
		Example:           "  ais block snapshot vm1@before-upgrade",
		Args:              cobra.RangeArgs(1, 2),
		ValidArgsFunction: completeArgs(g, completeDevice),
		RunE: showingDevice(s, g, func(c *cobra.Command, r *remote, args []string) (*api.Device, error) {
			device, name, ok := strings.Cut(strings.Join(args, "@"), "@")
			if !ok {
				return nil, usagef("name the snapshot, for example: ais block snapshot %s@monday", device)
			}
			return r.CreateSnapshot(c.Context(), device, name)
		}),
	}
}

func newBlockAcceptLoss(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:   "accept-loss NAME",
		Short: "Bring a device back that is offline after a possible loss of data",
		Long: `Bring a device back that went offline after 'ais cluster force-new', or when a node or disk with the only copy of some
of its data was forgotten. Lost parts then read as zeros or as older data, so check its filesystem before use.`,
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: completeArgs(g, completeDevice),
		RunE: showingDevice(s, g, func(c *cobra.Command, r *remote, args []string) (*api.Device, error) {
			return r.ChangeDevice(c.Context(), args[0], api.DeviceChange{AcceptLoss: true})
		}),
	}
}

func completeDevice(ctx context.Context, g *globals, text string) (names []string, _ cobra.ShellCompDirective) {
	ask(ctx, g, func(ctx context.Context, r *remote) error {
		devices, err := r.Devices(ctx)
		for i := range devices {
			names = append(names, devices[i].Name)
			for _, snapshot := range devices[i].Snapshots {
				if strings.Contains(text, "@") {
					names = append(names, devices[i].Name+"@"+snapshot.Name)
				}
			}
		}
		return err
	})
	return names, cobra.ShellCompDirectiveNoFileComp
}

func newBlockRollback(s Surroundings, g *globals) *cobra.Command {
	var force bool
	c := &cobra.Command{
		Use:   "rollback DEVICE@SNAPSHOT",
		Short: "Return a device to a snapshot",
		Long: `Give a device the content and size that it had at a snapshot. This copies nothing, and all snapshots stay.
Data that is in no snapshot is lost: to be able to undo the rollback, take a snapshot first.

Log the initiators out first. A host that keeps its cache of the device across a rollback damages the file system.`,
		Example:           "  ais block rollback vm1@before-upgrade",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: completeArgs(g, completeDevice),
		RunE: showingDevice(s, g, func(c *cobra.Command, r *remote, args []string) (*api.Device, error) {
			device, snapshot, _ := strings.Cut(args[0], "@")
			if device == "" || snapshot == "" {
				return nil, usagef("%q does not name a snapshot: use DEVICE@SNAPSHOT", args[0])
			}
			return r.RollbackDevice(c.Context(), device, snapshot, force)
		}),
	}
	c.Flags().BoolVar(&force, "force", false, "also if initiators are logged in; their sessions are closed")
	return c
}
