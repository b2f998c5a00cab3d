//go:build simulation

package thrash

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais/ais/node"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/test/simulated"
	"github.com/ais/ais/xact"
)

const (
	kindLiveCopy = "live-copy"
	copyPauses   = 6 // at most so often the node's data changes during a copy
)

// allowsLiveCopy reports whether a backup program may copy the node file by file.
func (c shape) allowsLiveCopy() bool { return c.nodes == 1 && c.setting(copyTime) == byDefault }

// liveCopy is the backup of a sole node that runs, and the host on which it is restored.
type liveCopy struct {
	*fault
	host   *simulated.Host
	disks  map[*simulated.Disk]*simulated.Disk // by their originals
	began  int64
	exited chan error
	reader *client

	// The objects of each log that stay as they are during the whole copy.
	there, gone map[*objectLog][]*loggedObject
}

// copyLive copies the files of a node while clients write, and while it codes, vacuums and loses power. The first starts of
// the copy lose power too. It must then have each key as it was at some moment of the copy, and pass the audit.
func (f *fault) copyLive() bool {
	if !f.shape.allowsLiveCopy() || f.unfinalized { // the previous level lists no shards
		return false
	}
	f.recoverAll()
	f.await("the conversions end", recoverMax, f.converted)
	f.await("the kept files go, so that new ones have room", formMax, func() error { return f.runJob(api.XactionStart{Kind: xact.Vacuum}) })
	f.wait(time.Second)
	began := time.Now()
	c := newLiveCopy(f)
	c.copyFiles()
	f.awaitHealth()
	defer f.pauseClients()()
	if f.waitsEndedSince(began) {
		f.say("the status says that the copy may be incomplete")
		return false
	}
	for log, before := range c.there {
		c.there[log] = slices.DeleteFunc(before, func(o *loggedObject) bool { return !slices.Contains(log.with(there), o) })
	}
	defer c.host.CutPower()
	c.restore()
	f.await("the restored copy can be read", idleMax, c.read)
	f.await("the restored copy passes the audit", idleMax, c.audit)
	f.await("the restored copy can be read after its repair", serviceMax, c.read)
	return true
}

func newLiveCopy(f *fault) *liveCopy {
	c := &liveCopy{fault: f, host: f.network.NewHost(netip.MustParseAddr(trialHost)), began: f.now(),
		there: map[*objectLog][]*loggedObject{}, gone: map[*objectLog][]*loggedObject{}}
	c.disks = map[*simulated.Disk]*simulated.Disk{f.server.machine.Root(): c.host.Root()}
	for _, b := range f.server.bays {
		c.disks[b.Disk] = simulated.NewDisk(b.Dir(), diskBytes)
		c.host.Plug(c.disks[b.Disk])
	}
	for _, log := range f.objectLogs() {
		c.there[log] = log.with(there)
		c.gone[log] = log.with(gone)
	}
	c.reader = &client{signer: f.client.signer, address: func(int) string { return c.server.trialAddress() }, http: f.client.http, patience: 2 * time.Second}
	return c
}

// copyFiles works as a backup program, but in a random order. It lists a directory when it comes to it, and reads the files later.
func (c *liveCopy) copyFiles() {
	type entry struct {
		disk *simulated.Disk
		name string
	}
	todo := []entry{{c.server.machine.Root(), stateDir}}
	files := 0
	for _, b := range c.server.bays {
		todo = append(todo, entry{b.Disk, b.Dir()})
		files += len(filesOn(b.Disk, "volumes", "")) + len(filesOn(b.Disk, "shards", "")) + len(filesOn(b.Disk, "index", ""))
	}
	for pauses := 0; len(todo) > 0 && !c.failed(); {
		i := c.random.IntN(len(todo))
		next := todo[i]
		todo = slices.Delete(todo, i, i+1)
		for _, name := range c.copyEntry(next.disk, next.name) {
			todo = append(todo, entry{next.disk, path.Join(next.name, name)})
		}
		if pauses < copyPauses && c.oneIn(1+files/copyPauses) {
			pauses++
			c.changeData()
		}
	}
}

// copyEntry copies a file, or creates a directory and returns its listing. It skips what has vanished.
func (c *liveCopy) copyEntry(from *simulated.Disk, name string) (listing []string) {
	to := c.disks[from].Content()
	if listing, err := from.Content().List(name); err == nil {
		must(to.MkdirAll(name))
		for dir := name; dir != "/"; dir = path.Dir(dir) {
			must(to.SyncDir(path.Dir(dir)))
		}
		return listing
	}
	if content, err := from.Content().ReadFile(name); err == nil && !strings.Contains(name, "ballast") {
		must(to.WriteFileSync(name, content))
	}
	return nil
}

// changeData starts no vacuum, because a requested one removes the files that are kept for a copy.
func (c *liveCopy) changeData() {
	c.changeKeys(c.random.IntN(simulatedKeys), simulatedKeys/2)
	switch c.random.IntN(4) {
	case 0:
		c.addCold()
	case 1:
		if c.cold != nil {
			c.removeCold(c.hasty, func(i, _ int) bool { return i%3 != 0 })
		}
	case 2:
		c.beside(c.server).reboot()
	}
	c.wait(c.upTo(4 * time.Second))
}

// waitsEndedSince reports whether the status warns that a backup since some time may be incomplete.
func (f *fault) waitsEndedSince(began time.Time) (ended bool) {
	for _, b := range f.server.bays {
		f.await("the node describes its disk", serviceMax, func() error {
			m, err := f.admin.mountpath(f.server, b)
			ended = ended || m.WaitsEndedTo != nil && !m.WaitsEndedTo.Before(began)
			return err
		})
	}
	return ended
}

// restore marks the copy as the manual says, and starts it until a start is not interrupted.
func (c *liveCopy) restore() {
	must(node.MarkRestored(stateDir, silentOn(c.host.Start(c.ctx))))
	c.host.Kill()
	for range c.random.IntN(3) {
		ctx, cancel := context.WithTimeout(c.ctx, time.Second)
		c.start().PauseAtSync(ctx, 1+c.random.IntN(oneOf(c.random, 10, 100)), "")
		cancel()
		c.say("the copy loses power")
		c.host.CutPower()
	}
	c.start()
}

func (c *liveCopy) start() *simulated.Process {
	process := c.host.Start(c.ctx)
	config := c.server.configAt(c.server.trialAddress(), nil)
	surroundings := silentOn(process)
	surroundings.Log = slog.New(c.textHandler(process.Context(), "copy"))
	exited := make(chan error, 1)
	c.exited = exited
	c.processes.Go(func() { exited <- node.Run(process.Context(), config, surroundings) })
	return process
}

// get returns a reply with the status 200 or 404.
func (c *liveCopy) get(request *call) (*reply, error) {
	if len(c.exited) > 0 {
		c.ledger.violation(&Violation{Kind: Unhealed, Message: fmt.Sprintf("the restored copy has exited: %v", <-c.exited)})
	}
	r, err := c.reader.do(c.ctx, 0, request)
	if err != nil || r.status != http.StatusOK && !answers(r) {
		return nil, fmt.Errorf("GET %s: %s%s", request.path, class(r, err), reason(r, err))
	}
	return r, nil
}

// read judges every key and object of the copy. An error means that a request has failed.
func (c *liveCopy) read() error {
	wrong := func(kind Wrong, format string, args ...any) {
		c.ledger.violation(&Violation{Kind: kind, Message: "the restored copy " + fmt.Sprintf(format, args...)})
	}
	for name, h := range c.names.every() {
		r, err := c.get(&call{method: http.MethodGet, path: "/" + c.bucket + "/" + name})
		if err != nil {
			return err
		}
		_, _, ops := h.snapshot()
		p := promiseOf(name, ops, c.began)
		got, _, err := h.see(c.number, &asked{how: "GET"}, r)
		switch {
		case err != nil:
			wrong(WrongBytes, "has wrong bytes of %s: %v", name, err)
		case got == ID{} && !p.optional, got != ID{} && !slices.Contains(p.values, got):
			wrong(Lost, "has %v instead of %v", got, p)
		}
	}
	for _, log := range c.objectLogs() {
		for _, o := range slices.Concat(c.there[log], c.gone[log]) {
			r, err := c.get(log.call(http.MethodGet, o.name))
			switch {
			case err != nil:
				return err
			case slices.Contains(c.gone[log], o) && r.status == http.StatusOK:
				wrong(Resurrected, "has the deleted %s", o.name.key)
			case slices.Contains(c.there[log], o) && !bytes.Equal(r.body, o.value.Bytes()):
				wrong(Lost, "lacks %s: status %d", o.name.key, r.status)
			}
		}
	}
	return nil
}

func (c *liveCopy) audit() error {
	client, err := api.New(api.Options{Endpoint: "http://" + c.server.trialAddress(), AccessKey: c.fleet.access, Secret: c.fleet.secret, Transport: c.client.http.Transport})
	must(err)
	ctx, cancel := context.WithTimeout(c.ctx, time.Minute)
	defer cancel()
	status, err := client.Cluster(ctx)
	if err != nil {
		return err
	}
	for _, m := range status.Nodes[0].Mountpaths {
		if m.Lacks != "" {
			err = errors.Join(err, fmt.Errorf("%s lacks %s", m.Path, m.Lacks))
		}
	}
	return errors.Join(err, auditDeeply(ctx, client))
}
