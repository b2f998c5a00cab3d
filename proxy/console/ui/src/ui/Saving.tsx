import { bytes, type Size } from "../lib/format";

/** A line below a size, if compression saves some of it. It is short enough for a table on a phone. */
export const Saving = ({ of }: { of?: Size }) =>
  of?.saved_bytes ? (
    <span class="muted small block" title="Saved by compression">
      {bytes(of.saved_bytes)} saved
    </span>
  ) : null;

/** The size of a bucket in a table. */
export const SizeCell = ({ of }: { of?: Size }) => (
  <>
    {of ? bytes(of.bytes) : "–"}
    <Saving of={of} />
  </>
);
