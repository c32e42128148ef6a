// Embeds the web UI's files in the agent. See agent/api/http/ui_bundle.hpp.
__asm__(DROVER_CONSTANTS_SECTION
        "\n"
        ".global drover_ui_bundle\n"
        ".global drover_ui_bundle_end\n"
        "drover_ui_bundle:\n"
        ".incbin \"" DROVER_UI_BUNDLE
        "\"\n"
        "drover_ui_bundle_end:\n"
        ".text\n");
