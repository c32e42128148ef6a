// Tests that the generated pages are current, and that man pages and completion are valid.
#include <gtest/gtest.h>

#include <cstdio>
#include <fstream>
#include <sstream>

#include "docs/writer/formats.hpp"
#include "docs/writer/rights.hpp"
#include "docs/writer/waits.hpp"
#include "engine/policy/vocabulary.hpp"
#include "tests/io/temporary_directory.hpp"

namespace drover::manual {
namespace {

std::string read_file(const std::string& path) {
    std::ifstream in{path, std::ios::binary};
    std::ostringstream text;
    text << in.rdbuf();
    return text.str();
}

TEST(Manual, the_page_says_what_the_tables_say) {
    EXPECT_TRUE(read_file(DROVER_COMMAND_PAGE) ==
                markdown_page({describe_drover(), describe_sim()}))
        << "A command has changed. Write the page anew:\n"
           "  ninja -C build/dev write_manual && "
           "build/dev/bin/write_manual page docs/reference/command-line.md";
}

TEST(Manual, the_table_of_rights_is_current) {
    const std::string page = read_file(DROVER_ACL_PAGE);
    EXPECT_TRUE(with_current_rights(page) == page)
        << "A capability has changed. Regenerate the table:\n"
           "  ninja -C build/dev write_manual && "
           "build/dev/bin/write_manual rights docs/guides/access-control.md";
}

TEST(Manual, only_the_rows_of_the_table_of_rights_are_replaced) {
    const std::string page =
        with_current_rights("Before\n\n| Block | Rule | Grants |\n| stale |\n\nAfter\n")
            .value_or("");
    EXPECT_TRUE(page.starts_with("Before\n\n| Block |"));
    EXPECT_TRUE(page.ends_with(" |\n\nAfter\n"));
    EXPECT_NE(page.find("\n| `namespace` | `read-fs` | `read-logs` |\n"), std::string::npos);
    EXPECT_EQ(page.find("stale"), std::string::npos);
    EXPECT_FALSE(with_current_rights("No table\n\n").has_value());
}

TEST(Manual, the_table_of_waits_is_current) {
    const std::string page = read_file(DROVER_GUARANTEES_PAGE);
    EXPECT_TRUE(with_current_waits(page) == page)
        << "A kind of wait has changed. Regenerate the table:\n"
           "  ninja -C build/dev write_manual && "
           "build/dev/bin/write_manual waits docs/guarantees.md";
}

TEST(Manual, only_the_table_in_the_section_on_waits_is_replaced) {
    const std::string head = "| other |\n\n## Waits, and how to end them\n\nBefore\n\n";
    const std::string page = with_current_waits(head + "| stale |\n\nAfter\n").value_or("");
    EXPECT_TRUE(page.starts_with(head + "| Kind |"));
    EXPECT_TRUE(page.ends_with(" |\n\nAfter\n"));
    EXPECT_NE(page.find("\n| `promotion` | A deployment waits"), std::string::npos);
    EXPECT_EQ(page.find("stale"), std::string::npos);
    EXPECT_FALSE(with_current_waits(head + "## Next\n\n| other |\n\n").has_value());
    EXPECT_FALSE(with_current_waits("Text\n\n| other |\n\n").has_value());
}

// The generated table lacks a capability that no shorthand grants and that implies no other.
TEST(Manual, the_page_on_access_control_names_every_namespace_capability) {
    const std::string page = read_file(DROVER_ACL_PAGE);
    for (const auto& word : acl::vocabulary<acl::NamespaceCapability>().capabilities)
        EXPECT_NE(page.find("`" + std::string{word.text} + "`"), std::string::npos) << word.text;
}

TEST(Manual, every_noun_says_what_its_commands_are_for) {
    for (const Noun& noun : describe_drover().nouns) {
        EXPECT_FALSE(noun.commands.empty()) << noun.name;
        EXPECT_FALSE(noun.summary.empty()) << noun.name;
    }
}

// Returns the completions that bash offers for `line` with the generated completion script.
std::string offered(const Program& program, const std::string& line) {
    const io::TemporaryDirectory folder;
    const std::string script = (folder.path() / "completion").string();
    std::ofstream{script} << bash_completion(program) << "COMP_LINE='" << line
                          << "'; COMP_POINT=${#COMP_LINE}\n"
                          << "IFS=' ' read -ra COMP_WORDS <<< \"$COMP_LINE\"\n"
                          << "[[ $COMP_LINE == *' ' ]] && COMP_WORDS+=('')\n"
                          << "COMP_CWORD=$((${#COMP_WORDS[@]} - 1))\n"
                          << "compopt() { :; }\n_" << program.name
                          << "\necho \"${COMPREPLY[*]}\"\n";
    const std::string command = "PATH=/usr/bin:/bin bash " + script + " 2>&1";
    FILE* const pipe = popen(command.c_str(), "r");
    std::string out;
    for (int c = std::fgetc(pipe); c != EOF; c = std::fgetc(pipe)) out += static_cast<char>(c);
    pclose(pipe);
    return out;
}

TEST(Manual, bash_completes_commands_and_options) {
    const Program drover = describe_drover(), sim = describe_sim();
    EXPECT_EQ(offered(drover, "drover dep"), "deployment\n");
    EXPECT_EQ(offered(drover, "drover job sta"), "status start\n");
    EXPECT_EQ(offered(drover, "drover operator raft list"), "list-peers\n");
    EXPECT_EQ(offered(drover, "drover job run -det"), "-detach\n");
    EXPECT_EQ(offered(drover, "drover job run -detach -addr"), "-address=\n");
    EXPECT_EQ(offered(drover, "drover operator snapshot "), "save restore inspect state redact\n");
    EXPECT_EQ(offered(sim, "sim "),
              "run check expand shrink timeline state crash-points explore coverage upgrade-proof "
              "downtime import what-if upgrade-plan replay\n");
    EXPECT_EQ(offered(sim, "sim run --se"), "--seed --seeds\n");
}

// `apropos` needs the NAME section, and `man` warns about a line that starts with an unknown macro.
TEST(Manual, pages_name_what_they_are_about) {
    for (const Program& program : {describe_drover(), describe_sim()}) {
        for (const Page& page : man_pages(program)) {
            EXPECT_TRUE(page.name.ends_with(".1")) << page.name;
            EXPECT_NE(page.text.find(".SH NAME\n"), std::string::npos) << page.name;
            for (std::size_t at = page.text.find("\n."); at != std::string::npos;
                 at = page.text.find("\n.", at + 1)) {
                const std::string macro = page.text.substr(at + 2, 2);
                EXPECT_TRUE(macro == "TH" || macro == "SH" || macro == "SS" || macro == "PP" ||
                            macro == "TP" || macro == "RS" || macro == "RE" || macro == "nf" ||
                            macro == "fi")
                    << page.name << ": a line of text that begins with a dot: ." << macro;
            }
        }
    }
}

}  // namespace
}  // namespace drover::manual
