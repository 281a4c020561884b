// The vendor's name, logo, colour and links.
import { useQuery } from '@tanstack/react-query';
import { useEffect } from 'react';
import { type Branding, queries } from '../api/queries';
import { brandVariables, letterIcon } from '../format/branding';

/** How many mounted components show the colour. */
let users = 0;

/** Reads the branding, and applies its colour to the page while the component is mounted. */
export function useBranding() {
  const { data } = useQuery({ ...queries.branding, retry: false });
  const colour = data?.colour;
  useEffect(() => {
    const root = document.documentElement;
    const variables = Object.entries(brandVariables(colour)) as [string, string][];
    if (variables.length === 0) return;
    for (const [name, value] of variables) root.style.setProperty(name, value);
    root.dataset.branded = '';
    users += 1;
    return () => {
      users -= 1;
      if (users > 0) return;
      for (const [name] of variables) root.style.removeProperty(name);
      delete root.dataset.branded;
    };
  }, [colour]);
  return { name: data?.name || 'usher', support: data?.support ?? undefined, all: data };
}

/** Shows the vendor's icon in the browser's tab while the component is mounted. */
export function useVendorIcon(branding?: Branding) {
  const icon = branding?.logo_url ?? (branding?.name && letterIcon(branding.name, branding.colour));
  useEffect(() => {
    const own = document.querySelector('link[rel="icon"]');
    if (!icon || !own) return;
    const link = Object.assign(document.createElement('link'), { rel: 'icon', href: icon });
    own.replaceWith(link);
    return () => link.replaceWith(own);
  }, [icon]);
}

/** The link to the support address, which is an e-mail address or a URL. */
export const supportLink = (support: string) => (support.startsWith('https://') ? support : `mailto:${support}`);
