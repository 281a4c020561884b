import type { ReactNode } from 'react';
import { Panel } from '../ui/PageLayout';

export type Figure = [name: string, value: ReactNode, unit: string];

export function FigureCards({ figures }: { figures: Figure[] }) {
  return (
    <div className="cards narrow">
      {figures.map(([name, value, unit]) => (
        <Panel key={name}>
          <div className="dim small">{name}</div>
          <div className="figure">{value}</div>
          <div className="dim small">{unit}</div>
        </Panel>
      ))}
    </div>
  );
}
