// What a page shows in place of its data.
import { CircleAlert, CloudOff, Lock, SearchX, type LucideIcon } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { hasStatus, isTemporary } from "../api/errors";
import { sentence } from "../lib/format";
import { refresh, type Query } from "../lib/query";
import { Button } from "./Button";
import { Notice } from "./Notice";

export const Empty = ({
  icon: Icon,
  title,
  action,
  children,
}: {
  icon: LucideIcon;
  title: string;
  action?: ComponentChildren;
  children?: ComponentChildren;
}) => (
  <div class="empty">
    <span class="empty-icon">
      <Icon size={22} />
    </span>
    <p class="strong">{title}</p>
    <p class="muted">{children}</p>
    {action}
  </div>
);

export const Loading = () => (
  <div class="skeleton" role="status" aria-label="Loading">
    <div />
    <div />
    <div />
  </div>
);

export function Failure({ error }: { error: Error }) {
  const reason = sentence(error.message);
  if (hasStatus(error, 403))
    return (
      <Empty icon={Lock} title="You do not have access">
        {reason} An administrator can change your permissions.
      </Empty>
    );
  if (hasStatus(error, 404))
    return (
      <Empty icon={SearchX} title="Not found">
        {reason}
      </Empty>
    );
  if (isTemporary(error))
    return (
      <Empty icon={CloudOff} title="Temporarily unavailable">
        {reason} The console keeps trying.
      </Empty>
    );
  return (
    <Empty icon={CircleAlert} title="Could not load this" action={<Button onClick={refresh}>Try again</Button>}>
      {reason}
    </Empty>
  );
}

/** Shows a query's data, or that it is loading, denied, failed or out of date. */
export function Loaded<T>({ query: { data, error }, children }: { query: Query<T>; children: (data: T) => ComponentChildren }) {
  if (data === undefined) return error ? <Failure error={error} /> : <Loading />;
  return (
    <>
      {error && !hasStatus(error, 0) && (
        <Notice tone="warn" title="This may be out of date">
          {sentence(error.message)}
        </Notice>
      )}
      {children(data)}
    </>
  );
}
