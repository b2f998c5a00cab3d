package node

import (
	"github.com/ais/ais/cmap/nodenet"
	"github.com/ais/ais/proxy"
	"github.com/ais/ais/proxy/routing"
)

// believedPlaces keeps a restored node from redirecting clients to the addresses in its map.
type believedPlaces struct {
	routing.Places
	book *nodenet.Book
}

func (p believedPlaces) Sole() (proxy.Home, bool) { return p.believe(p.Places.Sole()) }

func (p believedPlaces) Home(bucket, key string) (proxy.Home, bool) {
	return p.believe(p.Places.Home(bucket, key))
}

func (p believedPlaces) believe(home proxy.Home, ok bool) (proxy.Home, bool) {
	if !p.book.IgnoresMap() {
		return home, ok
	}
	if announced, _ := p.book.Find(home.Node); announced != home.Cluster {
		home.Public = ""
	}
	return home, ok
}
