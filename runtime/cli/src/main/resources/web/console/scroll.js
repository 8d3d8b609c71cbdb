// Keeps the scroll position through back and reload. A browser restores it before the content is there, and so loses it.

export function keepScrollPosition(main) {
  const areas = () => [document.scrollingElement, ...main.querySelectorAll('.scroll')];
  const saved = history.state?.positions ?? [];
  history.scrollRestoration = 'manual';
  const restore = () => {
    if (main.querySelector('[aria-busy]')) return;
    observer.disconnect();
    saved.forEach((position, index) => areas()[index]?.scrollTo(...position));
    addEventListener('scrollend', () => history.replaceState({positions: areas().map(area => [area.scrollLeft, area.scrollTop])}, ''), true);
  };
  const observer = new MutationObserver(restore);
  observer.observe(main, {childList: true, subtree: true});
  restore();
}
