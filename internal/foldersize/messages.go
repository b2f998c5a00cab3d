package foldersize

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

// Range selects keys, and bounds the work on them.
type Range struct {
	Prefix string `msg:"prefix"`
	After  string `msg:"after"`
	Until  string `msg:"until"` // the last key that counts; "" sets no end
	Pages  int    `msg:"pages"` // of a listing, after which the sum ends early
}

// Size is the current objects of one folder, with those of its subfolders.
type Size struct {
	Objects int64 `msg:"objects"`
	Bytes   int64 `msg:"bytes"`
	Saved   int64 `msg:"saved"` // the part of Bytes that compression saves
}

// Page has the sums of the keys up to Next.
type Page struct {
	// Folders is by full name, with the final slash. The objects that are in none of them are under "".
	Folders map[string]Size `msg:"folders"`
	Next    string          `msg:"next"` // "" if no key follows
}
