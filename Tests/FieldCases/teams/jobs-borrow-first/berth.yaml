queue: {guarantees: {a: 8, b: 8}}
