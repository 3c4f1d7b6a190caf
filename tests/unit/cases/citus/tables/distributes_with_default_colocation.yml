want: {devices: {type: distributed, column: device_id}}
have: {devices: {columns: {device_id: text}}}
fresh: [devices]
steps:
  - [CITUS_TABLE_DISTRIBUTE, [devices, device_id]]
