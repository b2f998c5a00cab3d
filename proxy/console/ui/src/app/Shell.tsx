import { LogOut, Menu, Moon, SearchX, Sun } from "lucide-preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { may } from "../api/caller";
import { signOut, type Session } from "../api/session";
import { useStore } from "../lib/store";
import { UploadTray } from "../pages/objects/UploadTray";
import { IconButton } from "../ui/Button";
import { Dialogs } from "../ui/Dialog";
import { Empty } from "../ui/States";
import { Toasts } from "../ui/Toasts";
import { Brand } from "./Brand";
import { Connection } from "./Connection";
import { pages } from "./pages";
import { href, route } from "./router";
import { dark, toggleTheme } from "./theme";

/** The menu and the current page. */
export function Shell({ session }: { session: Session }) {
  const current = useStore(route);
  const isDark = useStore(dark);
  const [menuOpen, setMenuOpen] = useState(false);
  const main = useRef<HTMLElement>(null);
  const corner = useRef<HTMLDivElement>(null);
  const [covered, setCovered] = useState(0);
  const page = pages.find(({ path }) => path === (current.page || (may("ViewCluster") ? "overview" : "objects")));

  useEffect(() => {
    document.title = `${page?.title ?? "Not found"} · ais`;
    if (!main.current?.contains(document.activeElement)) main.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, [page, current.name]);

  // The page ends with as much free space as the messages cover, so that everything can be scrolled clear of them.
  useEffect(() => {
    const element = corner.current!;
    const resize = new ResizeObserver(() => setCovered(element.offsetHeight));
    resize.observe(element);
    return () => resize.disconnect();
  }, []);

  return (
    <div class="shell">
      <button class="skip button" onClick={() => main.current?.focus()}>
        Skip to content
      </button>
      <header class="sidebar" data-open={menuOpen}>
        <div class="sidebar-top">
          <Brand />
          <IconButton icon={Menu} label="Menu" aria-expanded={menuOpen} onClick={() => setMenuOpen(!menuOpen)} />
        </div>
        <nav aria-label="Pages">
          {pages
            .filter(({ shown }) => shown?.() ?? true)
            .map((item) => (
              <a
                key={item.path}
                href={href(item.path)}
                aria-current={item === page ? "page" : undefined}
                onClick={() => setMenuOpen(false)}
              >
                <item.icon size={18} />
                {item.title}
              </a>
            ))}
        </nav>
        <div class="account">
          <span class="avatar" aria-hidden="true">
            {(session.person ?? session.user).charAt(0)}
          </span>
          <span class="grow truncate strong" title={session.user}>
            {session.person ?? session.user}
          </span>
          <IconButton
            icon={isDark ? Sun : Moon}
            label={isDark ? "Use the light theme" : "Use the dark theme"}
            onClick={toggleTheme}
          />
          <IconButton icon={LogOut} label="Sign out" onClick={signOut} />
        </div>
      </header>
      <main ref={main} tabIndex={-1}>
        <Connection />
        {page ? (
          <page.view route={current} />
        ) : (
          <Empty icon={SearchX} title="There is no such page">
            Choose a page from the menu.
          </Empty>
        )}
        {covered > 16 && <div style={{ height: `${covered}px` }} />}
      </main>
      <div ref={corner} class="corner">
        <Toasts />
        <UploadTray />
      </div>
      <Dialogs />
    </div>
  );
}
