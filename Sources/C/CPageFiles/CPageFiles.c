#include "CPageFiles.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

// The last script of a page starts it.

const unsigned char *berth_page_html(void) {
    static const unsigned char text[] = {
#embed "../../App/PlanPage/Page/page.html" suffix(,)
        0};
    return text;
}

const unsigned char *berth_page_style(void) {
    static const unsigned char text[] = {
#embed "../../App/PlanPage/Page/page.css" suffix(,)
#embed "../../App/PlanPage/Page/panels.css" suffix(,)
        0};
    return text;
}

const unsigned char *berth_page_script(void) {
    static const unsigned char text[] = {
#embed "../../App/PlanPage/Page/text.js" suffix(,)
#embed "../../App/PlanPage/Page/cluster.js" suffix(,)
#embed "../../App/PlanPage/Page/layout.js" suffix(,)
#embed "../../App/PlanPage/Page/marks.js" suffix(,)
#embed "../../App/PlanPage/Page/pen.js" suffix(,)
#embed "../../App/PlanPage/Page/node.js" suffix(,)
#embed "../../App/PlanPage/Page/staircase.js" suffix(,)
#embed "../../App/PlanPage/Page/map.js" suffix(,)
#embed "../../App/PlanPage/Page/teams.js" suffix(,)
#embed "../../App/PlanPage/Page/headline.js" suffix(,)
#embed "../../App/PlanPage/Page/queue.js" suffix(,)
#embed "../../App/PlanPage/Page/list.js" suffix(,)
#embed "../../App/PlanPage/Page/trouble.js" suffix(,)
#embed "../../App/PlanPage/Page/panels.js" suffix(,)
#embed "../../App/PlanPage/Page/chart.js" suffix(,)
#embed "../../App/PlanPage/Page/cost.js" suffix(,)
#embed "../../App/PlanPage/Page/usage.js" suffix(,)
#embed "../../App/PlanPage/Page/activity.js" suffix(,)
#embed "../../App/PlanPage/Page/theme.js" suffix(,)
#embed "../../App/PlanPage/Page/page.js" suffix(,)
        0};
    return text;
}

const unsigned char *berth_comparison_html(void) {
    static const unsigned char text[] = {
#embed "../../App/PlanPage/Page/compare.html" suffix(,)
        0};
    return text;
}

const unsigned char *berth_comparison_style(void) {
    static const unsigned char text[] = {
#embed "../../App/PlanPage/Page/page.css" suffix(,)
#embed "../../App/PlanPage/Page/compare.css" suffix(,)
        0};
    return text;
}

const unsigned char *berth_comparison_script(void) {
    static const unsigned char text[] = {
#embed "../../App/PlanPage/Page/text.js" suffix(,)
#embed "../../App/PlanPage/Page/theme.js" suffix(,)
#embed "../../App/PlanPage/Page/compare.js" suffix(,)
        0};
    return text;
}
