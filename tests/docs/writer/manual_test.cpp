// Tests that the generated pages are current, and that man pages and completion are valid.
#include <gtest/gtest.h>

#include <cstdio>
#include <fstream>

#include "docs/writer/formats.hpp"
#include "docs/writer/tables.hpp"
#include "tests/docs/writer/source_text.hpp"
#include "tests/io/temporary_directory.hpp"

namespace drover::manual {
namespace {

TEST(Manual, the_page_says_what_the_tables_say) {
    EXPECT_TRUE(source_text("docs/reference/command-line.md") ==
                markdown_page({describe_drover(), describe_sim()}))
        << "A command has changed. Write the page anew:\n"
           "  ninja -C build/dev write_manual && "
           "build/dev/bin/write_manual page docs/reference/command-line.md";
}

TEST(Manual, the_generated_tables_are_current) {
    for (const GeneratedTable& table : generated_tables()) {
        const std::string page = source_text(table.page);
        EXPECT_TRUE(with_current_rows(table, page) == page)
            << "The code has changed. Regenerate the table:\n"
            << "  ninja -C build/dev write_manual && build/dev/bin/write_manual " << table.name
            << " " << table.page;
    }
}

TEST(Manual, only_the_rows_of_a_generated_table_are_replaced) {
    const GeneratedTable table{"", "", "| Kind |", [] { return std::string{"\n| new |"}; }};
    const std::string other = "| Other |\n|---|\n| kept |\n\n", head = other + "| Kind |\n|---|\n";
    EXPECT_EQ(with_current_rows(table, head + "| stale |\n\nAfter\n"), head + "| new |\n\nAfter\n");
    EXPECT_EQ(with_current_rows(table, head + "| stale |\n"), head + "| new |\n");
    EXPECT_EQ(with_current_rows(table, other), std::nullopt);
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
              "run check expand shrink timeline state hunt crash-points explore coverage "
              "upgrade-proof downtime import what-if upgrade-plan replay\n");
    EXPECT_EQ(offered(sim, "sim run --se"), "--seed --seeds\n");
}

// `apropos` needs the NAME section, and `man` warns about a line that starts with an unknown macro.
TEST(Manual, pages_name_what_they_are_about) {
    for (const Program& program : {describe_drover(), describe_sim()}) {
        for (const Page& page : man_pages(program)) {
            EXPECT_TRUE(page.name.ends_with(".1")) << page.name;
            EXPECT_TRUE(page.text.contains(".SH NAME\n")) << page.name;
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
