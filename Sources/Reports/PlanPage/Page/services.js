// "Do my models serve?": each service with its replicas, its GPUs and its cost.

const missingReplicas = service => service.wantedReplicas - service.readyReplicas;

function servicesAnswer({ services }) {
  if (!services?.length) return null;
  const short = services.filter(missingReplicas).length;
  return short ? `${number(short)} of ${number(services.length)} ${short === 1 ? 'lacks' : 'lack'} replicas` : `${number(services.length)} ready`;
}

function servicesPanel(page) {
  const missingShare = service => missingReplicas(service) / (service.wantedReplicas || 1);
  const services = page.source.services.slice().sort((a, b) => missingShare(b) - missingShare(a) || b.gpus - a.gpus);
  const columns = [
    { title: 'Service', cell: service => service.name },
    {
      title: 'Ready',
      cell: service => [
        element('span', { class: missingReplicas(service) ? 'needs' : null }, `${number(service.readyReplicas)} of ${number(service.wantedReplicas)}`),
        service.waitingReplicas ? element('small', {}, `${number(service.waitingReplicas)} without a node`) : null,
      ],
    },
    { title: 'Nodes', look: 'wide', cell: service => number(service.nodes) },
    { title: 'GPUs', cell: service => decimal(service.gpus) },
    services.some(service => service.usdPerHour) && { title: 'An hour', cell: service => (service.usdPerHour ? money(service.usdPerHour) : '–') },
  ];
  return [
    panelSection(
      'Services',
      number(services.length),
      firstRows(page, 'services', services, rows => panelTable(columns, rows)),
      remark('A service pays for the part of each node’s GPUs that its replicas hold.'),
    ),
  ];
}
