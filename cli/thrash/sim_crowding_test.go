//go:build simulation

package thrash

import (
	"errors"
	"fmt"
	"time"
)

// crowd lets another program fill one of a node's disks, and with an odd variant take every freed block too. The node
// must stay in service, first with the data on that disk and then while its slots move away and back.
func (f *fault) crowd() bool {
	resume := f.pauseClients()
	f.awaitHealth()
	f.changeKeys(0, simulatedKeys)
	f.wait(2 * time.Second) // a new disk gets its spare files
	f.enableResilver(false)
	must(f.bay.Fill(f.action.variant%2 == 1))
	f.stayAlive(6 * time.Second)
	f.deleteAndRead()
	f.restartInService()
	f.deleteAndRead()

	resume()
	f.enableResilver(true)
	f.stayAlive(6 * time.Second)
	defer f.pauseClients()()
	f.await("writes succeed", 20*time.Second, f.tryWrites)
	f.restartInService()
	f.stayAlive(6 * time.Second)
	f.await("writes succeed after a restart", 0, f.tryWrites)

	emptied := f.liveBytes()
	must(f.bay.RemoveFiller())
	f.stayAlive(6 * time.Second)
	f.await("the disk takes writes again", time.Minute, func() error {
		f.changeKeys(0, simulatedKeys)
		if grown := f.liveBytes() - emptied; grown < 32<<10 { // more than its claims
			return fmt.Errorf("it has gained %v bytes", grown)
		}
		return nil
	})
	return true
}

// crowdWithoutResilver fills a disk whose slots cannot move. Other nodes must then take the writes.
func (f *fault) crowdWithoutResilver() bool {
	defer f.pauseClients()()
	f.awaitHealth()
	f.enableResilver(false)
	must(f.bay.Fill(false))
	f.stayAlive(6 * time.Second)
	began := time.Now()
	f.await("the node goes down", serviceMax, func() error {
		// The hot keys alone may all be on other disks. Some writes succeed whenever the node frees a little space.
		refused := f.tryWritesOf(hotKeys + simulatedKeys)
		if f.admin.allAlive() == nil {
			return errors.Join(errors.New("it is alive"), refused)
		}
		return nil
	})
	f.checkServiceSince(began)
	must(f.bay.RemoveFiller())
	f.enableResilver(true)
	return true
}

// crowdWithoutRoom fills a disk whose slots fit on no other disk of its node. Other nodes must soon take the writes.
func (f *fault) crowdWithoutRoom() bool {
	defer f.pauseClients()()
	f.awaitHealth()
	must(f.bay.Fill(f.action.variant%2 == 1))
	f.wait(3 * time.Second) // the node measures its disks
	f.await("writes succeed", 30*time.Second, f.tryWrites)
	for range 3 {
		f.wait(30 * time.Second) // the node forgets the refusals
		f.await("writes still succeed", 0, f.tryWrites)
	}
	f.checkContent()
	must(f.bay.RemoveFiller())
	return true
}

// crowdWithLittleRoom fills a disk whose slots just fit on the node's other disk. For a while they are on both.
func (f *fault) crowdWithLittleRoom() bool {
	defer f.pauseClients()()
	f.awaitHealth()
	f.await("the resilver is slow", formMax, func() error { return f.admin.configure("rebalance.bandwidth", "512KiB") })
	must(f.bay.Fill(true))
	for range 8 {
		f.changeKeys(0, simulatedKeys) // these use up the ballast
		f.stayAlive(10 * time.Second)
	}
	f.await("writes succeed", 0, f.tryWrites)
	must(f.bay.RemoveFiller())
	f.await("the resilver is fast", formMax, func() error { return f.admin.configure("rebalance.bandwidth", "0") })
	return true
}

func (f *fault) enableResilver(on bool) {
	f.await("the resilver is configured", formMax, func() error { return f.admin.configure("resilver.enabled", fmt.Sprint(on)) })
}

func (f *fault) stayAlive(d time.Duration) {
	for range d / time.Second {
		f.wait(time.Second)
		f.await("all nodes and disks stay in service", 0, f.admin.allAlive)
	}
}

func (f *fault) restartInService() {
	f.server.cutPower()
	f.server.start()
	f.await("the node returns with its full disk", formMax, f.allInService)
}

// deleteAndRead deletes a third of the cold objects, and reads and lists what is left.
func (f *fault) deleteAndRead() {
	const patience = 10 * time.Second // the store may be moving its index
	left := len(f.cold.with(there, either)) * 2 / 3
	f.await("deletes succeed", patience, func() error {
		f.removeCold(f.probers, func(i, _ int) bool { return i >= left })
		if got := len(f.cold.with(there, either)); got > left {
			return fmt.Errorf("%d have failed", got-left)
		}
		return nil
	})
	unread := f.names.every()
	f.await("all can be read and listed", patience, func() error {
		_, err := f.listKeys()
		return errors.Join(err, f.readKeys(f.probers, unread), f.cold.check())
	})
}

func (f *fault) liveBytes() (live float64) {
	f.await("the disk has metrics", formMax, func() error {
		m, err := f.admin.mountpath(f.server, f.bay)
		if err == nil {
			live, err = f.server.metric(fmt.Sprintf("ais_store_live_bytes{mountpath=%q}", m.ID))
		}
		return err
	})
	return live
}
