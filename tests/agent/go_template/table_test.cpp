// Tests that each template in functions.tsv gives Nomad's result, or Drover's listed difference.
#include <gtest/gtest.h>
#include <net/if.h>

#include <fstream>
#include <sstream>

#include "agent/go_template/functions/task_functions.hpp"
#include "agent/go_template/unicode.hpp"
#include "engine/base/text.hpp"
#include "io/address_template/template.hpp"

namespace drover::agent::go_template {
namespace {

struct TableLine {
    std::string text, nomad, difference, drover;
};

std::vector<TableLine> read_table(const std::string& name) {
    std::ifstream file{DROVER_SOURCE_DIR "/tests/agent/go_template/" + name};
    std::vector<TableLine> lines;
    for (std::string line; std::getline(file, line);) {
        if (line.empty() || line.starts_with('#')) continue;
        std::istringstream columns{line};
        TableLine& one = lines.emplace_back();
        for (std::string* const column : {&one.text, &one.nomad, &one.difference, &one.drover})
            std::getline(columns, *column, '\t');
    }
    return lines;
}

// Uses the same environment and network interfaces that the `record` script gives to Nomad.
Functions functions_of_table(const Style& style) {
    TaskInfo info;
    info.variable = [](const std::string& name) -> std::optional<std::string> {
        const std::map<std::string, std::string> all{
            {"EMPTY", ""}, {"BLANK", " "}, {"N", "3"}, {"WORD", "hello"}};
        return all.contains(name) ? std::optional{all.at(name)} : std::nullopt;
    };
    info.read_file = [](const std::string& path) -> Result<std::string> {
        return fail(Errc::not_found, path + ": is not there");
    };
    info.find_addresses = [](const std::string& query) {
        constexpr unsigned loopback = IFF_UP | IFF_RUNNING | IFF_LOOPBACK;
        constexpr unsigned ethernet = IFF_UP | IFF_RUNNING | IFF_BROADCAST | IFF_MULTICAST;
        const auto ip = [](const char* text) { return *io::Ip::parse(text); };
        const io::Interfaces machine{{{"lo", loopback, ip("127.0.0.1"), 8},
                                      {"lo", loopback, ip("::1"), 128},
                                      {"eth1", ethernet, ip("8.8.4.4"), 29},
                                      {"eth0", ethernet, ip("10.1.2.3"), 24},
                                      {"eth0", ethernet, ip("fd00::7"), 64}},
                                     {{"eth0", false, 0, std::nullopt}}};
        return io::expand_template("{{ " + query + " }}", machine);
    };
    info.now = WallTime{1'790'000'000'000'000'000};
    return task_functions(std::move(info), style);
}

std::string in_table_form(std::string_view text) {
    std::string out = "\"";
    while (!text.empty()) {
        const std::size_t size = utf8_length(text);
        const std::string_view bytes = text.substr(0, std::max<std::size_t>(size, 1));
        text.remove_prefix(bytes.size());
        if (bytes == "\\" || bytes == "\n")
            out += bytes == "\n" ? "\\n" : "\\\\";
        else if (size == 0 || bytes < " " || bytes == "\x7f")
            out += "\\x" + hex_text(bytes);
        else
            out += bytes;
    }
    return out + '"';
}

TEST(TemplateTable, every_line_gives_its_result) {
    Options options;
    options.style.nothing = "<no value>";
    options.missing = Options::Missing::null;
    const Functions functions = functions_of_table(options.style);
    const auto lines = read_table("functions.tsv");
    ASSERT_GT(lines.size(), 3000U);
    for (const TableLine& line : lines) {
        const auto got = render(line.text, {}, functions, options);
        const std::string result = got ? in_table_form(*got) : "error";
        EXPECT_TRUE(result == (line.difference.empty() ? line.nomad : line.drover))
            << line.text << '\t' << line.nomad << '\t' << result << '\t'
            << (got ? "" : got.error().message);
    }
}

TEST(TemplateTable, every_function_has_a_line) {
    std::string all;
    for (const char* const name : {"functions.tsv", "sources.tsv"}) {
        for (const TableLine& line : read_table(name)) all += line.text;
    }
    std::ranges::replace_if(
        all, [](char c) { return c == '{' || c == '}' || c == '(' || c == ')'; }, ' ');
    // The Vault tests cover these three functions with a fake Vault server.
    const std::set<std::string> of_vault{"secret", "secrets", "pkiCert"};
    for (const auto& [name, function] : functions_of_table({})) {
        if (name.contains('.') || of_vault.contains(name)) continue;
        EXPECT_TRUE(all.contains(' ' + name + ' ')) << name;
    }
}

TEST(TemplateTable, the_manual_lists_every_kind_of_difference) {
    std::ostringstream page;
    page << std::ifstream{DROVER_SOURCE_DIR "/docs/reference/nomad.md"}.rdbuf();
    for (const char* const name : {"functions.tsv", "sources.tsv"}) {
        for (const TableLine& line : read_table(name)) {
            if (line.difference.empty()) continue;
            EXPECT_NE(line.drover, line.nomad) << line.text;
            EXPECT_TRUE(page.str().contains("\n| " + line.difference + " |")) << line.difference;
        }
    }
}

}  // namespace
}  // namespace drover::agent::go_template
