schedulerNames: [hami-scheduler]
