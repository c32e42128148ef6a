#include "agent/config/blocks/ui.hpp"

#include <algorithm>
#include <functional>

#include "agent/config/blocks/config_block.hpp"
#include "engine/base/quoted.hpp"

namespace drover::agent {
namespace {

class LenientReader {
public:
    explicit LenientReader(std::vector<std::string>& warnings) : warnings_{warnings} {}

    void attempt(const std::function<void()>& read) const {
        try {
            read();
        } catch (const ConfigError& error) {
            warnings_.push_back("a part of the ui block has no effect: " + error.message);
        }
    }

    void key(ConfigBlock& block, std::string_view name, auto& target) const {
        attempt([&] { block.read(name, target); });
    }

    void block(ConfigBlock& parent, std::string_view name,
               const std::function<void(ConfigBlock&)>& read) const {
        attempt([&] {
            auto inner = parent.block(name);
            if (!inner) return;
            read(*inner);
            inner->finish();
        });
    }

private:
    std::vector<std::string>& warnings_;
};

void read_ui_url(ConfigBlock& block, std::string& target) {
    std::string url = target;
    block.read("ui_url", url);
    if (!url.empty() && !url.starts_with("http://") && !url.starts_with("https://"))
        block.refuse("ui_url", drover::quoted(url) + " must begin with http:// or https://");
    target = std::move(url);
}

void read_directive(ConfigBlock& block, std::string key, std::vector<std::string>& target) {
    std::ranges::replace(key, '-', '_');
    std::vector<std::string> sources;
    block.read(key, sources);
    for (const std::string& source : sources) {
        if (std::ranges::any_of(source,
                                [](char c) { return c < ' ' || c > '~' || c == ';' || c == ','; }))
            block.refuse(
                key, drover::quoted(source) + " may hold only printable ASCII, without ; and ,");
    }
    if (!sources.empty()) target = std::move(sources);
}

}  // namespace

void read_ui(ConfigBlock& root, UiSettings& ui, std::vector<std::string>& warnings) {
    const LenientReader read{warnings};
    read.block(root, "ui", [&](ConfigBlock& block) {
        read.key(block, "enabled", ui.enabled);
        read.key(block, "show_cli_hints", ui.show_cli_hints);
        read.block(block, "label", [&](ConfigBlock& label) {
            read.key(label, "text", ui.label);
            read.key(label, "background_color", ui.label_background);
            read.key(label, "text_color", ui.label_color);
        });
        read.block(block, "consul", [&](ConfigBlock& link) { read_ui_url(link, ui.consul_url); });
        read.block(block, "vault", [&](ConfigBlock& link) { read_ui_url(link, ui.vault_url); });
        read.block(block, "content_security_policy", [&](ConfigBlock& policy) {
            for (auto& directive : ui.content_security_policy)
                read.attempt([&] { read_directive(policy, directive.first, directive.second); });
        });
    });
}

}  // namespace drover::agent
