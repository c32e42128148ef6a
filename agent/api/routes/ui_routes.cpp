// / and /ui serve the web UI. Its files are the same for all callers, and need no token.
#include <set>

#include <algorithm>

#include "agent/api/http/ui_bundle.hpp"
#include "agent/api/json/ui.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/base/percent_encoding.hpp"
#include "engine/base/release.hpp"
#include "io/http/gzip.hpp"

namespace drover::agent {
namespace {

constexpr std::string_view ui_root = "/ui/";

const char* ui_content_type(std::string_view name) {
    if (name.ends_with(".js")) return "text/javascript; charset=utf-8";
    return name.ends_with(".css") ? "text/css; charset=utf-8" : "text/plain; charset=utf-8";
}

void answer_page(const Exchange& exchange, std::string html) {
    std::string policy = "base-uri 'self'";
    for (const auto& [directive, sources] :
         exchange.backend().config().ui.content_security_policy) {
        policy += "; " + directive;
        for (const std::string& source : sources) policy += ' ' + source;
    }
    io::HttpFields headers{{"Content-Type", "text/html; charset=utf-8"},
                           {"Content-Security-Policy", policy},
                           {"Cache-Control", "no-store"},
                           {"Referrer-Policy", "no-referrer"},
                           {"X-Content-Type-Options", "nosniff"}};
    exchange.responder().respond({200, std::move(headers), std::move(html)});
}

// Each name holds a hash of the file's content.
void answer_asset(const Exchange& exchange, std::string_view name) {
    const UiFile* const file = find_ui_file(name);
    if (file == nullptr)
        return exchange.fail(404, "this agent's release has no such file; reload the page");
    io::HttpFields headers{{"Content-Type", ui_content_type(name)},
                           {"Cache-Control", "public, max-age=31536000, immutable"},
                           {"Vary", "Accept-Encoding"},
                           {"X-Content-Type-Options", "nosniff"}};
    if (!io::accepts_gzip(exchange.request().headers))
        return exchange.responder().respond({200, std::move(headers), file->uncompressed()});
    headers.emplace_back("Content-Encoding", "gzip");
    exchange.responder().respond({200, std::move(headers), std::string{file->gzip}});
}

// The base is relative, so the page works below any path prefix of a proxy.
std::string filled_index(std::string html, std::string_view page,
                         const schema::JsonValue& settings) {
    std::string base = "./";
    for (auto depth = std::ranges::count(page, '/'); depth > 0; --depth) base += "../";
    const auto fill = [&html](std::string_view slot, const std::string& text) {
        html.replace(html.find(slot), slot.size(), text);
    };
    fill("{base}", base);
    fill("{settings}", percent_encoded(schema::print_json(settings)));
    return html;
}

// A browser gets a relative redirect, which keeps a proxy's prefix.
void redirect_to_ui(const Exchange& exchange) {
    const io::HttpRequest& request = exchange.request();
    const std::string* const accept = io::find_header(request.headers, "Accept");
    const bool is_browser = accept != nullptr && accept->starts_with("text/html") &&
                            request.segments.size() < 2 && !request.path.starts_with("/%");
    exchange.redirect((is_browser ? "ui/" : "/ui/") + request.target.substr(request.path.size()));
}

// A server writes the regions into the page, which saves the page a request.
schema::JsonValue known_regions(const AgentFacts& facts) {
    std::set<std::string> names;
    for (const Member& member : facts.members) {
        if (member.status != "left") names.insert(member.region);
    }
    return schema::JsonValue::Array(names.begin(), names.end());
}

void serve_ui(const ExchangePtr& exchange) {
    const std::string_view path = exchange->request().path;
    if (!path.starts_with(ui_root)) return redirect_to_ui(*exchange);
    const std::string_view page = path.substr(ui_root.size());
    const Config& config = exchange->backend().config();
    const UiFile* const index = config.ui.enabled ? find_ui_file("index.html") : nullptr;
    schema::JsonValue settings = schema::JsonValue::Object{{"Enabled", false}};
    if (index != nullptr) {
        settings = ui_json(config.ui);
        settings.set("Region", config.region);
        settings.set("Release", std::string{own_release});
    }
    if (page == "settings.json") return exchange->answer(settings);
    if (index == nullptr) {
        const std::string reason = config.ui.enabled ? "it was built with -DDROVER_UI=OFF"
                                                     : "its configuration sets ui.enabled = false";
        return answer_page(
            *exchange,
            "<!DOCTYPE html>\n<html lang=\"en\"><title>Drover</title><h1>Drover</h1>\n"
            "<p>This agent has no web interface, because " +
                reason + ".</p></html>\n");
    }
    if (page.starts_with("assets/")) return answer_asset(*exchange, page);
    if (config.server.enabled) settings.set("Regions", known_regions(exchange->backend().facts()));
    answer_page(*exchange, filled_index(index->uncompressed(), page, settings));
}

}  // namespace

Routes ui_routes() {
    return {
        {on_get, "/", serve_ui},
        {on_get, "/ui/*", serve_ui, anyone, raw_bytes},
    };
}

}  // namespace drover::agent
