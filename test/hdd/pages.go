package hdd

import "bytes"

const pageBytes = 4096

var zeroPage [pageBytes]byte

// pages is the content of a disk, by page number. A page that has only ever held zeros takes no memory.
type pages map[int64]*[pageBytes]byte

func (p pages) read(to []byte, off int64) {
	for len(to) > 0 {
		from := zeroPage[:]
		page := p[off/pageBytes]
		if page != nil {
			from = page[:]
		}
		n := copy(to, from[off%pageBytes:])
		to = to[n:]
		off += int64(n)
	}
}

func (p pages) write(from []byte, off int64) {
	for len(from) > 0 {
		n := min(int64(len(from)), pageBytes-off%pageBytes)
		page := p[off/pageBytes]
		if page == nil && !bytes.Equal(from[:n], zeroPage[:n]) {
			page = new([pageBytes]byte)
			p[off/pageBytes] = page
		}
		if page != nil {
			copy(page[off%pageBytes:], from[:n])
		}
		from = from[n:]
		off += n
	}
}
