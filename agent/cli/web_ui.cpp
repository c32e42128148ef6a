#include "agent/cli/web_ui.hpp"

#include <array>
#include <iostream>

#include "agent/cli/browser.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/base/percent_encoding.hpp"
#include "engine/base/quoted.hpp"
#include "io/os/terminal.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

struct UiSection {
    std::string_view noun, search_context, path;
};
constexpr std::array ui_sections{
    UiSection{"job", "jobs", "jobs"},          UiSection{"alloc", "allocs", "allocations"},
    UiSection{"node", "nodes", "clients"},     UiSection{"deployment", "deployment", "deployments"},
    UiSection{"eval", "evals", "evaluations"}, UiSection{"var", "", "variables"},
    UiSection{"server", "", "servers"}};

std::string with_namespace(const ApiClient& api, const std::string& id) {
    return percent_encoded(id, "/") + '@' +
           percent_encoded(api.namespace_name().empty() ? "default" : api.namespace_name());
}

// Returns the page of the object whose ID is `prefix`, or else of the only one whose ID begins so.
Result<std::string> page_of_object(ApiClient& api, const std::string& prefix,
                                   std::string_view context) {
    const auto reply = api.put(
        "/v1/search", JsonValue::Object{{"Prefix", prefix}, {"Context", std::string{context}}});
    if (!reply) return tl::unexpected{reply.error()};
    std::vector<std::string> pages;
    for (const UiSection& section : ui_sections) {
        for (const JsonValue& id : list(at(reply->json, "Matches"), section.search_context)) {
            if (id.text() == nullptr) continue;
            if (section.noun == "job" && api.namespace_name() == "*")
                return "jobs?search=" + percent_encoded(prefix);
            pages.push_back(std::string{section.path} + '/' +
                            (section.noun == "job" ? with_namespace(api, *id.text())
                                                   : percent_encoded(*id.text())));
            if (*id.text() == prefix) return pages.back();
        }
    }
    if (pages.size() == 1) return pages.front();
    return fail(
        Errc::not_found,
        pages.empty()
            ? "no job, allocation, node, deployment or evaluation has an ID that begins with " +
                  drover::quoted(prefix)
            : "several IDs begin with " + drover::quoted(prefix) + "; give a longer one");
}

std::string page_of_command(const Command& command, const Invocation& invocation) {
    const std::string_view name = command.names.front();
    const auto* const section = std::ranges::find(ui_sections, noun_of(command), &UiSection::noun);
    const bool is_general = section == ui_sections.end();
    std::string list_page{is_general ? "jobs" : section->path};
    if (invocation.arguments().empty() || name == "job run" || name == "var list") return list_page;
    const std::string& id = invocation.arguments().front();
    if (name.starts_with("var "))
        return id == "-" || id.starts_with('@')
                   ? list_page
                   : "variables/var/" + with_namespace(*invocation.api, id);
    return page_of_object(*invocation.api, id, is_general ? "all" : section->search_context)
        .value_or(list_page);
}

std::string page_url(const ApiClient& api, const std::string& page) {
    return api.address() + (api.address().ends_with('/') ? "ui/" : "/ui/") + page;
}

void launch_browser(const std::string& url) {
    if (const auto started = start_browser(url); !started)
        std::cerr << started.error().message << "; open the address yourself, or set BROWSER\n";
}

bool wants_hints(const Invocation& invocation) {
    if (!os::is_terminal(STDOUT_FILENO) || invocation.flags.on("json") ||
        invocation.flags.value("t") != nullptr)
        return false;
    if (const char* const value = std::getenv("NOMAD_CLI_SHOW_HINTS")) {
        if (value == std::string_view{"0"} || value == std::string_view{"false"}) return false;
    }
    const auto settings = invocation.api->get("/ui/settings.json");
    return settings && truth(settings->json, "ShowCLIHints");
}

}  // namespace

int open_web_ui(const Invocation& invocation) {
    ApiClient& api = *invocation.api;
    std::string page;
    if (!invocation.arguments().empty()) {
        const auto found = page_of_object(api, invocation.arguments().front(), "all");
        // Release 0.3.0 succeeded with any ID.
        if (!found) std::cerr << "Warning: " << found.error().message << "\n";
        page = found.value_or("");
    }
    if (invocation.flags.on("authenticate")) {
        const auto reply = api.put("/v1/acl/token/onetime", JsonValue::Object{});
        if (reply) {
            page += (!page.contains('?') ? "?ott=" : "&ott=") +
                    text(at(reply->json, "OneTimeToken"), "OneTimeSecretID");
        } else {
            std::cerr << "Warning: the page will not be signed in: " << reply.error().message
                      << "\n";
        }
    }
    const std::string url = page.empty() ? api.address() : page_url(api, page);
    std::cout << url << "\n";
    if (!invocation.flags.on("show-url")) launch_browser(url);
    return 0;
}

void offer_web_ui(const Command& command, const Invocation& invocation) {
    const bool opens = invocation.flags.on("ui");
    if (!opens && !wants_hints(invocation)) return;
    const std::string url = page_url(*invocation.api, page_of_command(command, invocation));
    std::cerr << "\n==> Web UI: " << url << "\n";
    if (opens) launch_browser(url);
}

}  // namespace drover::agent::cli
