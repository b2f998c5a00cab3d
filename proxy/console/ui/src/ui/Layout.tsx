import type { ComponentChildren } from "preact";

interface Heading {
  title: string;
  about?: ComponentChildren;
}

export const PageHeader = ({
  title,
  about,
  back,
  children,
}: Heading & { back?: [string, string]; children?: ComponentChildren }) => (
  <div class="page-header">
    <div class="grow">
      {back && (
        <a class="back" href={back[1]}>
          ← {back[0]}
        </a>
      )}
      <h1>{title}</h1>
      {about && <p class="muted">{about}</p>}
    </div>
    <div class="row wrap">{children}</div>
  </div>
);

export const Card = ({
  title,
  about,
  actions,
  children,
}: Heading & { actions?: ComponentChildren; children?: ComponentChildren }) => (
  <section class="card" aria-label={title}>
    <div class="card-header">
      <div class="grow">
        <h2>{title}</h2>
        {about && <p class="muted small">{about}</p>}
      </div>
      {actions}
    </div>
    {children}
  </section>
);

export const Stat = ({ label, value, children }: { label: string; value: string; children?: ComponentChildren }) => (
  <div class="card stat">
    <span class="muted">{label}</span>
    <strong>{value}</strong>
    <div class="muted small">{children}</div>
  </div>
);

/** A list of names and values. Rows without a value are left out. */
export const Facts = ({ rows }: { rows: [string, ComponentChildren][] }) => (
  <dl class="facts">
    {rows
      .filter(([, value]) => value)
      .map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
  </dl>
);

export const Tabs = ({ tabs, current }: { tabs: [label: string, href: string][]; current: string }) => (
  <nav class="tabs" aria-label="Sections">
    {tabs.map(([label, href]) => (
      <a key={href} href={href} aria-current={href === current ? "page" : undefined}>
        {label}
      </a>
    ))}
  </nav>
);
