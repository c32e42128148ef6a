#include "agent/client/fingerprint/meta.hpp"

#include "io/disk/durable_file.hpp"

namespace drover::agent {

// An unreadable file is fatal, because constraints depend on the metadata and the node must not
// silently register without it.
Result<client::NodeMeta> load_node_meta(const Config& config) {
    const client::NodeMeta configured{config.client.meta};
    const std::string file = config.client_dir() + "/node_meta.json";
    const auto text = io::read_file(file, 0, client::NodeMeta::dynamic_bytes_max);
    if (text ? *text == "{}" : text.error().code == Errc::not_found) return configured;
    auto meta = text.and_then([&](const std::string& saved) { return configured.changed(saved); });
    if (meta) return meta;
    return fail(Errc::corrupt, file + " cannot be read (" + meta.error().message +
                                   "); remove it, and apply the node's metadata again");
}

Result<void> save_node_meta(const Config& config, const client::NodeMeta& meta) {
    return io::write_file_durably(config.client_dir() + "/node_meta.json", meta.dynamic_text());
}

}  // namespace drover::agent
