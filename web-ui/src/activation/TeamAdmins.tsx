import { Fragment } from 'react';
import type { Activation } from '../api/activation';

/** The people to ask, as part of a sentence. */
export function TeamAdmins({ admins }: Pick<Activation, 'admins'>) {
  if (admins.length === 0) return 'the person who bought the license';
  return admins.map(({ name, email }, place) => (
    <Fragment key={email}>
      {place > 0 && ' or '}
      <a href={`mailto:${encodeURIComponent(email).replace('%40', '@')}`}>{name}</a>
    </Fragment>
  ));
}
