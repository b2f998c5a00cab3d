package miniodrive

import "github.com/tinylib/msgp/msgp"

// values reads MessagePack from memory. After the first error it returns zeros. It never allocates for a stated length.
type values struct {
	rest []byte
	err  error
}

func take[T any](v *values, read func([]byte) (T, []byte, error)) (value T) {
	if v.err == nil {
		value, v.rest, v.err = read(v.rest)
	}
	return value
}

func (v *values) number() int64 { return take(v, msgp.ReadInt64Bytes) }

// bytes returns a bin or a string, without a copy.
func (v *values) bytes() []byte {
	if v.null() {
		return nil
	}
	if msgp.NextType(v.rest) == msgp.StrType {
		return take(v, msgp.ReadStringZC)
	}
	return take(v, msgp.ReadBytesZC)
}

// null skips a nil, and reports whether there was one.
func (v *values) null() bool {
	if v.err != nil || !msgp.IsNil(v.rest) {
		return false
	}
	v.rest = v.rest[1:]
	return true
}

// fields calls read with each name of a map. read must take the value.
func (v *values) fields(read func(name string)) {
	if v.null() {
		return
	}
	for left := take(v, msgp.ReadMapHeaderBytes); left > 0 && v.err == nil; left-- {
		read(string(v.bytes()))
	}
}

// numbers returns an array of at most limit numbers.
func (v *values) numbers(limit uint32) (all []int64) {
	if v.null() {
		return nil
	}
	left := take(v, msgp.ReadArrayHeaderBytes)
	if left > limit {
		v.err = msgp.ArrayError{Wanted: limit, Got: left}
	}
	for ; left > 0 && v.err == nil; left-- {
		all = append(all, v.number())
	}
	return all
}

// skip skips a value of any depth, without recursion.
func (v *values) skip() {
	for left := uint64(1); left > 0 && v.err == nil; left-- {
		switch msgp.NextType(v.rest) {
		case msgp.MapType:
			left += 2 * uint64(take(v, msgp.ReadMapHeaderBytes))
		case msgp.ArrayType:
			left += uint64(take(v, msgp.ReadArrayHeaderBytes))
		default:
			v.rest, v.err = msgp.Skip(v.rest)
		}
	}
}
