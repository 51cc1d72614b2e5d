import { render } from 'preact';
import { takeKeyFromAddress } from './api/credentials';
import { App } from './app';
import { startClock } from './state/clock';
import { followLinks } from './state/route';
import { followSession } from './state/session';
import './styles/main.css';

takeKeyFromAddress();
followLinks();
followSession();
startClock();
render(<App />, document.getElementById('app')!);
