package client

import "time"

// Device is a block device.
type Device struct {
	Name      string    `json:"name"`
	State     string    `json:"state"`             // ready, cloning, removing or offline
	Offline   string    `json:"offline,omitempty"` // why data may have been lost
	Source    string    `json:"source,omitempty"`  // DEVICE@SNAPSHOT, while it is being cloned
	Size      int64     `json:"size"`              // bytes
	Used      *int64    `json:"used,omitempty"`    // bytes of one copy, with snapshots; absent if the targets did not answer
	ChunkSize int       `json:"chunk_size"`
	Copies    int       `json:"copies"`
	Serial    string    `json:"serial"`
	Created   time.Time `json:"created"`

	Target string `json:"target"` // the iSCSI name
	URL    string `json:"url"`    // iscsi://PORTAL/TARGET/0; "" while no portal is known
	Owner  string `json:"owner"`  // id of the node that serves it; "" while there is none

	Initiators []string         `json:"initiators"` // empty allows all
	CHAPUser   string           `json:"chap_user,omitempty"`
	CHAPSecret string           `json:"chap_secret,omitempty"` // only in the reply to the request that has generated it
	Snapshots  []DeviceSnapshot `json:"snapshots"`             // oldest first
	Sessions   []DeviceSession  `json:"sessions,omitempty"`    // not in a list of devices

	ETag string `json:"etag,omitempty"` // of the access rules; see IfMatch
}

// DeviceSnapshot is a read-only image of a device. It has the device's access rules.
type DeviceSnapshot struct {
	Name    string    `json:"name"`
	Size    int64     `json:"size"`
	Created time.Time `json:"created"`
	Target  string    `json:"target"`
	URL     string    `json:"url"`
}

// DeviceSession is an initiator that is logged in.
type DeviceSession struct {
	Initiator string    `json:"initiator"`
	Remote    string    `json:"remote"` // host:port
	Target    string    `json:"target"`
	Since     time.Time `json:"since"`
}

// DeviceList is all devices by name.
type DeviceList struct {
	Devices []Device `json:"devices"`
	Portal  string   `json:"portal,omitempty"` // the address of an iSCSI portal, if there is any
}

// DeviceCreate creates a device. It has either a Size or a Source.
type DeviceCreate struct {
	Name       string   `json:"name"`
	Size       int64    `json:"size,omitempty"`        // bytes
	Source     string   `json:"source,omitempty"`      // DEVICE@SNAPSHOT to copy
	ChunkSize  int      `json:"chunk_size,omitempty"`  // bytes; default 16 KiB, or that of the source
	Copies     int      `json:"copies,omitempty"`      // default: as in bucket.policy, or as the source
	Initiators []string `json:"initiators,omitempty"`  // default of a clone: those of its source
	CHAPUser   string   `json:"chap_user,omitempty"`   // default: the name
	CHAPSecret string   `json:"chap_secret,omitempty"` // default: generated
	Open       bool     `json:"open,omitempty"`        // no CHAP: any host can read and write the device
}

// DeviceChange changes a device. Absent fields stay.
type DeviceChange struct {
	Size       *int64    `json:"size,omitempty"`       // at least the current size
	Initiators *[]string `json:"initiators,omitempty"` // empty allows all
	CHAPUser   *string   `json:"chap_user,omitempty"`  // "" turns CHAP off
	CHAPSecret string    `json:"chap_secret,omitempty"`
	AcceptLoss bool      `json:"accept_loss,omitempty"` // bring an offline device back
}

// DeviceSnapshotCreate takes a snapshot.
type DeviceSnapshotCreate struct {
	Name string `json:"name"`
}
