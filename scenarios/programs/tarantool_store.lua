-- A key-value store on Tarantool with a minimal HTTP interface. Only n1 accepts writes.
-- Usage: tarantool tarantool_store.lua NAME ADDRESS,… [async] [force]

box.cfg {
  listen = 3301,
  replication = arg[2]:split(","),
  replication_connect_quorum = 1,
  replication_synchro_quorum = 2,
  read_only = arg[1] ~= "n1",
  wal_mode = "fsync",
  force_recovery = arg[4] == "force", -- the manual's remedy for a log with a damaged end
  memtx_memory = 32 * 2 ^ 20,
  feedback_enabled = false,
}

box.once("schema", function()
  box.schema.user.grant("guest", "replication")
  box.schema.space.create("kv", { is_sync = arg[3] ~= "async" }):create_index("key", { parts = { 1, "string" } })
end)

local function perform(method, key, value)
  if method == "PUT" then return box.space.kv:replace { key, value } end
  return box.space.kv:get(key)
end

require("socket").tcp_server("0.0.0.0", 8000, function(client)
  while true do
    local request = client:read("\r\n\r\n")
    if not request or request == "" then return end
    local succeeded, result = pcall(perform, request:match("^(%u+) /(%w+)%??(%S*)"))
    local status, body = 500, tostring(result)
    if succeeded then status, body = result and 200 or 404, result and result[2] or "" end
    client:write(("HTTP/1.1 %d -\r\nContent-Length: %d\r\n\r\n%s"):format(status, #body, body))
  end
end)
